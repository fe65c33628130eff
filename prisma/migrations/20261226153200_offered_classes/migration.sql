-- Machine classes that the platform offers to tenants, with quotas and usage. Lock cost: catalog changes, and one scan of
-- machine_requests for an index that starts empty.
ALTER TABLE "machine_classes" ADD COLUMN "default_quota" INTEGER, ADD COLUMN "shared_network" BOOLEAN NOT NULL DEFAULT false;
ALTER TABLE "tenant_quotas" ADD COLUMN "classes" JSONB;
ALTER TABLE "provider_agents" ADD COLUMN "isolates_clusters" BOOLEAN NOT NULL DEFAULT false;
ALTER TABLE "machine_requests" ADD COLUMN "offered_class" TEXT;
CREATE INDEX machine_requests_offered_idx ON machine_requests (ordered_by)
  WHERE offered_class IS NOT NULL AND phase <> 'Deprovisioned';
CREATE UNIQUE INDEX machine_classes_offered_key ON machine_classes (name) WHERE default_quota IS NOT NULL;

CREATE TABLE "worker_usage_periods" (
    "machine_id" UUID NOT NULL,
    "tenant_id" UUID NOT NULL,
    "cluster_id" UUID NOT NULL,
    "cluster_name" TEXT NOT NULL,
    "class_name" TEXT NOT NULL,
    "started_at" TIMESTAMPTZ(6) NOT NULL,
    "ended_at" TIMESTAMPTZ(6),

    CONSTRAINT "worker_usage_periods_pkey" PRIMARY KEY ("machine_id","started_at")
);
CREATE INDEX "worker_usage_periods_tenant_id_idx" ON "worker_usage_periods"("tenant_id");

ALTER TABLE worker_usage_periods ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON worker_usage_periods TO quorate_app USING (tenant_id = app_tenant_id());
CREATE POLICY system_access ON worker_usage_periods TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT ON worker_usage_periods TO quorate_app;
GRANT SELECT, INSERT, UPDATE ON worker_usage_periods TO quorate_system;
SELECT journal_table('worker_usage_periods');

-- A worker counts from when its provider has created it until it is lost or removed. Only the reconciler writes
-- cluster_machines.
CREATE FUNCTION record_worker_usage() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF TG_OP = 'DELETE' OR NEW.state = 'Lost' THEN
    UPDATE worker_usage_periods SET ended_at = clock_timestamp()
      WHERE machine_id = OLD.id AND tenant_id = OLD.tenant_id AND ended_at IS NULL;
  ELSIF NEW.state NOT IN ('Requested', 'Provisioning', 'Failed', 'Deleting') THEN
    INSERT INTO worker_usage_periods (machine_id, tenant_id, cluster_id, cluster_name, class_name, started_at)
      SELECT NEW.id, NEW.tenant_id, c.id, c.name, r.offered_class, clock_timestamp()
      FROM machine_requests r JOIN clusters c ON c.id = r.cluster_id
      WHERE r.id = NEW.id AND c.id = NEW.cluster_id AND r.offered_class IS NOT NULL
        AND NOT EXISTS (SELECT FROM worker_usage_periods WHERE machine_id = NEW.id AND ended_at IS NULL);
  END IF;
  RETURN NULL;
END $$;

CREATE TRIGGER worker_usage_insert AFTER INSERT ON cluster_machines FOR EACH ROW
  WHEN (NEW.role = 'worker') EXECUTE FUNCTION record_worker_usage();
CREATE TRIGGER worker_usage_update AFTER UPDATE OF state ON cluster_machines FOR EACH ROW
  WHEN (NEW.role = 'worker' AND OLD.state <> NEW.state) EXECUTE FUNCTION record_worker_usage();
CREATE TRIGGER worker_usage_delete AFTER DELETE ON cluster_machines FOR EACH ROW
  WHEN (OLD.role = 'worker') EXECUTE FUNCTION record_worker_usage();
