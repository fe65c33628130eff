-- Sizes that an operator added or edited; rows of the platform tenant. Lock cost: none, the table is new.
CREATE TABLE "size_tiers" (
    "tenant_id" UUID NOT NULL,
    "name" TEXT NOT NULL,
    "resources" JSONB NOT NULL,
    "description" TEXT NOT NULL,
    "retired" BOOLEAN NOT NULL,
    "version" INTEGER NOT NULL,

    CONSTRAINT "size_tiers_pkey" PRIMARY KEY ("tenant_id","name")
);

ALTER TABLE size_tiers ENABLE ROW LEVEL SECURITY;
ALTER TABLE size_tiers FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON size_tiers TO quorate_app USING (tenant_id = app_tenant_id()) WITH CHECK (tenant_id = app_tenant_id());
CREATE POLICY system_access ON size_tiers TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, INSERT, UPDATE ON size_tiers TO quorate_app;
GRANT SELECT ON size_tiers TO quorate_system;
SELECT journal_table('size_tiers');
