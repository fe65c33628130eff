-- The role guest, an end for role bindings, and invitations that give a limited role.
-- Lock cost: columns without a default, and checks of two small tables.
ALTER TABLE "role_bindings" ADD COLUMN "expires_at" TIMESTAMPTZ(6);
GRANT UPDATE (expires_at) ON role_bindings TO quorate_app, quorate_system;
ALTER TABLE "invitations" ADD COLUMN "clusters" JSONB, ADD COLUMN "access_seconds" INTEGER;

ALTER TABLE role_bindings DROP CONSTRAINT role_bindings_role_check, DROP CONSTRAINT role_bindings_clusters_check,
  ADD CONSTRAINT role_bindings_role_check
    CHECK (role IN ('guest', 'viewer', 'operator', 'admin', 'platform-support', 'platform-admin', 'platform-auditor')),
  ADD CONSTRAINT role_bindings_clusters_check
    CHECK (clusters IS NULL OR (role IN ('guest', 'viewer', 'operator') AND jsonb_typeof(clusters) = 'array' AND jsonb_array_length(clusters) > 0));

ALTER TABLE api_tokens DROP CONSTRAINT api_tokens_role_check, DROP CONSTRAINT api_tokens_clusters_check,
  ADD CONSTRAINT api_tokens_role_check
    CHECK (role IN ('guest', 'viewer', 'operator', 'admin', 'platform-support', 'platform-admin', 'platform-auditor')),
  ADD CONSTRAINT api_tokens_clusters_check
    CHECK (clusters IS NULL OR (role IN ('guest', 'viewer', 'operator') AND jsonb_typeof(clusters) = 'array' AND jsonb_array_length(clusters) > 0));
