-- A credential records which secret of its token opened it, and ends with that secret.
-- Lock cost: catalog changes. api_tokens is locked while it is scanned once.
ALTER TABLE api_tokens ADD COLUMN secret_since TIMESTAMPTZ(6), ADD COLUMN former_since TIMESTAMPTZ(6);
ALTER TABLE browser_sessions ADD COLUMN secret_id TEXT;
ALTER TABLE backup_downloads ADD COLUMN secret_id TEXT;
ALTER TABLE support_sessions ADD COLUMN staff_secret_id TEXT;
ALTER TABLE invitations ADD COLUMN secret_id TEXT;
-- A grace period shortens the invitations of the former secret.
GRANT UPDATE (expires_at) ON invitations TO quorate_app;

-- The credentials of earlier releases name no secret, so they are matched by time. The start of a stored former secret is
-- unknown, and none of them counts as its own: it may be from a secret before that one.
ALTER TABLE api_tokens NO FORCE ROW LEVEL SECURITY;
UPDATE api_tokens SET secret_since = rotated_at, former_since = rotated_at WHERE subject IS NULL AND rotated_at IS NOT NULL;
ALTER TABLE api_tokens FORCE ROW LEVEL SECURITY;

-- A trigger also sees the rotations of release 0.9.0. rotated_at alone is not enough, because a change of role sets it too.
CREATE FUNCTION date_token_secret() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.secret_since := coalesce(NEW.rotated_at, now());
  NEW.former_since := CASE WHEN NEW.former_hash = OLD.hash THEN OLD.secret_since ELSE NEW.secret_since END;
  RETURN NEW;
END $$;

CREATE TRIGGER api_tokens_date_secret BEFORE UPDATE OF hash ON api_tokens FOR EACH ROW
  WHEN (NEW.hash <> OLD.hash) EXECUTE FUNCTION date_token_secret();
