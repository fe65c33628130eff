-- Quotas of control-plane sizes, and the operator's defaults. Lock cost: a catalog change, and a new table.
-- Existing tenants keep NULL, which limits no size.
ALTER TABLE "tenant_quotas" ADD COLUMN "sizes" JSONB;

CREATE TABLE "quota_defaults" (
    "tenant_id" UUID NOT NULL,
    "clusters" INTEGER,
    "machines" INTEGER,
    "tokens" INTEGER,
    "sizes" JSONB NOT NULL,

    CONSTRAINT "quota_defaults_pkey" PRIMARY KEY ("tenant_id")
);

ALTER TABLE quota_defaults ENABLE ROW LEVEL SECURITY;
ALTER TABLE quota_defaults FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON quota_defaults TO quorate_app USING (tenant_id = app_tenant_id()) WITH CHECK (tenant_id = app_tenant_id());
CREATE POLICY system_access ON quota_defaults TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, INSERT, UPDATE ON quota_defaults TO quorate_app;
GRANT SELECT, INSERT ON quota_defaults TO quorate_system;
SELECT journal_table('quota_defaults');
