-- Service addresses and their quota. Lock cost: catalog changes of the two quota tables, and two new tables.
ALTER TABLE "tenant_quotas" ADD COLUMN "service_addresses" INTEGER;
ALTER TABLE "quota_defaults" ADD COLUMN "service_addresses" INTEGER;

CREATE TABLE "service_ranges" (
    "provider_id" UUID NOT NULL,
    "tenant_id" UUID NOT NULL,
    "first_address" TEXT,
    "last_address" TEXT,
    "revision" BIGINT NOT NULL DEFAULT 1,
    "applied_revision" BIGINT NOT NULL DEFAULT 0,
    "unverified_since" BIGINT DEFAULT 1,
    "rests_from" TIMESTAMPTZ(6),

    CONSTRAINT "service_ranges_pkey" PRIMARY KEY ("provider_id")
);

CREATE TABLE "service_addresses" (
    "id" UUID NOT NULL,
    "tenant_id" UUID NOT NULL,
    "provider_id" UUID NOT NULL,
    "address" TEXT NOT NULL,
    "cluster_id" UUID NOT NULL,
    "cluster_name" TEXT,
    "revision" BIGINT NOT NULL,
    "assigned_at" TIMESTAMPTZ(6) NOT NULL DEFAULT CURRENT_TIMESTAMP,
    "released_at" TIMESTAMPTZ(6),
    "left_at" TIMESTAMPTZ(6),

    CONSTRAINT "service_addresses_pkey" PRIMARY KEY ("id")
);
CREATE INDEX "service_addresses_tenant_id_idx" ON "service_addresses"("tenant_id");
CREATE INDEX "service_addresses_left_at_idx" ON "service_addresses"("left_at");
CREATE UNIQUE INDEX service_addresses_assigned_key ON service_addresses (address) WHERE released_at IS NULL;

ALTER TABLE service_ranges ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON service_ranges TO quorate_app USING (tenant_id = app_tenant_id());
CREATE POLICY system_access ON service_ranges TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, DELETE ON service_ranges TO quorate_app;
GRANT SELECT, INSERT, UPDATE ON service_ranges TO quorate_system;
SELECT journal_table('service_ranges');

ALTER TABLE service_addresses ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON service_addresses TO quorate_app USING (tenant_id = app_tenant_id()) WITH CHECK (tenant_id = app_tenant_id());
CREATE POLICY system_access ON service_addresses TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, INSERT, UPDATE (released_at, revision) ON service_addresses TO quorate_app;
GRANT SELECT, INSERT, UPDATE ON service_addresses TO quorate_system;
SELECT journal_table('service_addresses');

-- next_service_revision runs as the table's owner, on whom row-level security is forced too.
CREATE POLICY next_revision ON service_ranges TO CURRENT_USER USING (current_setting('app.raising_revision', true) = 'on');

-- Raises a range's revision, and so locks the range until the transaction ends. Tenants have no other access to its row.
CREATE FUNCTION next_service_revision(provider uuid) RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = public, pg_temp AS $$
DECLARE raised bigint;
BEGIN
  PERFORM set_config('app.raising_revision', 'on', true);
  UPDATE service_ranges SET revision = revision + 1 WHERE provider_id = provider RETURNING revision INTO raised;
  PERFORM set_config('app.raising_revision', '', true);
  RETURN coalesce(raised, 0);
END $$;
REVOKE EXECUTE ON FUNCTION next_service_revision FROM PUBLIC;
GRANT EXECUTE ON FUNCTION next_service_revision TO quorate_app, quorate_system;
