-- Machines that join by SideroLink, their labels, and machine classes that select by label.
-- Lock cost: columns with constant defaults, and one index on machines.
ALTER TABLE "machines"
    ALTER COLUMN "provider_id" DROP NOT NULL,
    ADD COLUMN "labels" JSONB NOT NULL DEFAULT '{}',
    ADD COLUMN "link_address" TEXT,
    ADD COLUMN "hardware" JSONB,
    ADD COLUMN "conflict_at" TIMESTAMPTZ(6),
    ADD COLUMN "event_at" TIMESTAMPTZ(6);
CREATE UNIQUE INDEX "machines_link_address_key" ON "machines"("link_address");
GRANT DELETE ON machines TO quorate_app;

ALTER TABLE "machine_classes" ALTER COLUMN "provider_id" DROP NOT NULL, ADD COLUMN "selector" JSONB;
GRANT SELECT (selector) ON machine_classes TO quorate_cluster;

CREATE TABLE "machine_join_tokens" (
    "id" UUID NOT NULL,
    "tenant_id" UUID NOT NULL,
    "labels" JSONB NOT NULL,
    "created_by" TEXT NOT NULL,
    "created_at" TIMESTAMPTZ(6) NOT NULL DEFAULT CURRENT_TIMESTAMP,
    "expires_at" TIMESTAMPTZ(6) NOT NULL,
    "revoked_at" TIMESTAMPTZ(6),

    CONSTRAINT "machine_join_tokens_pkey" PRIMARY KEY ("id")
);
CREATE INDEX "machine_join_tokens_tenant_id_id_idx" ON "machine_join_tokens"("tenant_id", "id");
ALTER TABLE machine_join_tokens ENABLE ROW LEVEL SECURITY;
ALTER TABLE machine_join_tokens FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON machine_join_tokens TO quorate_app USING (tenant_id = app_tenant_id()) WITH CHECK (tenant_id = app_tenant_id());
CREATE POLICY system_access ON machine_join_tokens TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, INSERT, UPDATE, DELETE ON machine_join_tokens TO quorate_app, quorate_system;

CREATE TABLE "machine_links" (
    "id" UUID NOT NULL,
    "tenant_id" UUID NOT NULL,
    "machine_id" UUID NOT NULL,
    "request_id" UUID,
    "join_token_id" UUID,
    "address" TEXT NOT NULL,
    "public_key" TEXT NOT NULL,
    "relay_address" TEXT,
    "endpoint" TEXT,
    "identified" BOOLEAN NOT NULL DEFAULT false,
    "seen_at" TIMESTAMPTZ(6),
    "kernel_log" TEXT NOT NULL DEFAULT '',

    CONSTRAINT "machine_links_pkey" PRIMARY KEY ("id")
);
CREATE UNIQUE INDEX "machine_links_address_key" ON "machine_links"("address");
CREATE UNIQUE INDEX "machine_links_public_key_key" ON "machine_links"("public_key");
ALTER TABLE machine_links ENABLE ROW LEVEL SECURITY;
ALTER TABLE machine_links FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON machine_links TO quorate_app USING (tenant_id = app_tenant_id()) WITH CHECK (tenant_id = app_tenant_id());
CREATE POLICY system_access ON machine_links TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, INSERT, UPDATE, DELETE ON machine_links TO quorate_app, quorate_system;
