-- Who created each token, so that removing a person finds what they leave behind.
-- Lock cost: catalog changes, and one index on api_tokens, which is small.
ALTER TABLE api_tokens
  ADD COLUMN created_by TEXT,
  ADD COLUMN rotated_by TEXT[] DEFAULT ARRAY[]::TEXT[],
  ADD COLUMN personal BOOLEAN NOT NULL DEFAULT false;
CREATE INDEX api_tokens_tenant_id_subject_created_at_idx ON api_tokens (tenant_id, subject, created_at);
ALTER TABLE provider_join_tokens ADD COLUMN created_by TEXT;
ALTER TABLE tenants ADD COLUMN admin_revoked_at TIMESTAMPTZ(6);
GRANT UPDATE (admin_revoked_at) ON tenants TO quorate_app;

-- A server of release 0.8.0 records no creator, so this takes the actor from its audit entry. It changes nothing where the
-- server has recorded the actor. Drop both functions and the trigger once such a server can no longer run on the schema.
CREATE FUNCTION record_token_creator(tenant uuid, actor text, action text, object text, detail jsonb)
RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  token text := substr(object, length('token/') + 1);
BEGIN
  -- The platform's log has a copy of the entry for another tenant's token, which names that tenant.
  IF action = 'token.create' AND NOT detail ? 'tenant' THEN
    UPDATE api_tokens SET created_by = actor, personal = actor LIKE 'platform:%'
    WHERE tenant_id = tenant AND name = token AND created_by IS NULL;
  ELSIF action = 'invitation.accept' AND detail ->> 'method' = 'token' THEN
    UPDATE api_tokens SET created_by = detail ->> 'invitedBy', personal = true
    WHERE tenant_id = tenant AND name = detail ->> 'name' AND created_by IS NULL;
  ELSIF action = 'join-token.create' AND actor <> 'seed' THEN
    UPDATE provider_join_tokens SET created_by = actor
    WHERE tenant_id = tenant AND id = (detail ->> 'id')::uuid AND created_by IS NULL;
  ELSIF action IN ('token.rotate', 'token.reissue') AND actor <> 'token:' || token THEN
    UPDATE api_tokens SET rotated_by = array_remove(rotated_by, actor) || actor
    WHERE tenant_id = tenant AND name = token AND rotated_by[cardinality(rotated_by)] IS DISTINCT FROM actor;
  END IF;
END $$;

CREATE FUNCTION token_audited() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  -- Such a server would also give the platform an immediate way into a tenant whose admin the platform has revoked.
  IF NEW.action IN ('token.create', 'invitation.create') AND NEW.actor LIKE 'platform:%' AND NOT NEW.detail ? 'validFrom'
     AND EXISTS (SELECT FROM tenants WHERE id = NEW.tenant_id AND admin_revoked_at IS NOT NULL) THEN
    RAISE EXCEPTION 'the platform has revoked an admin of this tenant, so it can create only a recovery token';
  END IF;
  PERFORM record_token_creator(NEW.tenant_id, NEW.actor, NEW.action, NEW.object, NEW.detail);
  RETURN NULL;
END $$;

CREATE TRIGGER token_audited AFTER INSERT ON audit_events FOR EACH ROW
  WHEN (NEW.outcome = 'allowed' AND NEW.action IN (
    'token.create', 'token.rotate', 'token.reissue', 'invitation.create', 'invitation.accept', 'join-token.create'))
  EXECUTE FUNCTION token_audited();

-- The next migration fills the stored rows. Lifting row-level security there would lock these tables while it reads the
-- log, so the owner gets policies until the migration after it.
CREATE POLICY fill_creators ON audit_events FOR SELECT TO CURRENT_USER USING (true);
CREATE POLICY fill_creators ON api_tokens TO CURRENT_USER USING (true);
CREATE POLICY fill_creators ON provider_join_tokens TO CURRENT_USER USING (true);
