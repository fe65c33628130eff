-- Circuit breakers that pause remediation while many machines fail together. Rows belong to the platform tenant.
-- Lock cost: none, the table is new.
CREATE TABLE "remediation_breakers" (
    "id" TEXT NOT NULL,
    "tenant_id" UUID NOT NULL,
    "scope" TEXT NOT NULL,
    "of_platform" BOOLEAN NOT NULL,
    "machines" INTEGER NOT NULL,
    "failing_machines" INTEGER NOT NULL,
    "failing_clusters" INTEGER NOT NULL,
    "opened_at" TIMESTAMPTZ(6) NOT NULL,
    "recovered_at" TIMESTAMPTZ(6),
    "released_at" TIMESTAMPTZ(6),

    CONSTRAINT "remediation_breakers_pkey" PRIMARY KEY ("id")
);

ALTER TABLE remediation_breakers ENABLE ROW LEVEL SECURITY;
ALTER TABLE remediation_breakers FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON remediation_breakers TO quorate_app USING (tenant_id = app_tenant_id()) WITH CHECK (tenant_id = app_tenant_id());
CREATE POLICY system_access ON remediation_breakers TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, UPDATE (released_at) ON remediation_breakers TO quorate_app;
GRANT SELECT, INSERT, UPDATE, DELETE ON remediation_breakers TO quorate_system;
