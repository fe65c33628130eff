-- After a rollback, release 0.8.0 would make a viewer of a guest, and ignore the end of a member's role.
-- Lock cost: api_tokens is locked against writes until the commit.

-- That release refuses a token before its valid_from. Later ones ignore the column for a guest: see token-start.ts.
CREATE FUNCTION hold_guest_token() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE never constant timestamptz := '9999-01-01T00:00:00Z';
BEGIN
  NEW.valid_from := CASE WHEN NEW.role = 'guest' THEN never ELSE nullif(NEW.valid_from, never) END;
  RETURN NEW;
END $$;

CREATE TRIGGER api_tokens_hold_guest BEFORE INSERT OR UPDATE OF role, valid_from ON api_tokens FOR EACH ROW
  EXECUTE FUNCTION hold_guest_token();

-- Only its logins lack is_limited. It cannot rank a guest's role, and could give a stronger one on the guest's clusters.
CREATE FUNCTION end_login_with_bindings() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  SELECT least(NEW.expires_at, min(CASE WHEN role = 'guest' THEN created_at ELSE expires_at END)) INTO NEW.expires_at
  FROM role_bindings WHERE id = ANY (NEW.binding_ids);
  RETURN NEW;
END $$;

CREATE TRIGGER api_tokens_end_with_bindings BEFORE INSERT ON api_tokens FOR EACH ROW
  WHEN (NEW.subject IS NOT NULL AND NEW.is_limited IS NULL)
  EXECUTE FUNCTION end_login_with_bindings();
