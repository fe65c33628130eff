-- Invitations, and the suspension and deletion of tenants. Lock cost: catalog changes.
ALTER TABLE "tenants" ADD COLUMN "suspension" JSONB, ADD COLUMN "deleted_at" TIMESTAMPTZ(6);
ALTER TABLE "role_bindings" ADD COLUMN "personal" BOOLEAN NOT NULL DEFAULT false;
-- These change in the transaction that writes their audit entry.
GRANT UPDATE (suspension, deleted_at) ON tenants TO quorate_app;

CREATE TABLE "invitations" (
    "id" UUID NOT NULL,
    "tenant_id" UUID NOT NULL,
    "name" TEXT NOT NULL,
    "role" TEXT NOT NULL,
    "method" TEXT NOT NULL,
    "first_admin" BOOLEAN NOT NULL,
    "hash" BYTEA NOT NULL,
    "created_by" TEXT NOT NULL,
    "created_at" TIMESTAMPTZ(6) NOT NULL DEFAULT CURRENT_TIMESTAMP,
    "expires_at" TIMESTAMPTZ(6) NOT NULL,
    "accepted_at" TIMESTAMPTZ(6),
    "revoked_at" TIMESTAMPTZ(6),

    CONSTRAINT "invitations_pkey" PRIMARY KEY ("id")
);
CREATE UNIQUE INDEX "invitations_hash_key" ON "invitations"("hash");
CREATE INDEX "invitations_tenant_id_id_idx" ON "invitations"("tenant_id", "id");
ALTER TABLE invitations ADD CONSTRAINT invitations_method_check CHECK (method IN ('token', 'oidc'));

ALTER TABLE invitations ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON invitations TO quorate_app
  USING (tenant_id = app_tenant_id()) WITH CHECK (tenant_id = app_tenant_id());
CREATE POLICY system_access ON invitations TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, INSERT, UPDATE (accepted_at, revoked_at) ON invitations TO quorate_app;
GRANT SELECT ON invitations TO quorate_system;
SELECT journal_table('invitations');
