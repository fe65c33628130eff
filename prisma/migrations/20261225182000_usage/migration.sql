-- The periods in which each control plane ran at one size. Lock cost: clusters is locked while it is scanned once.
CREATE TABLE "usage_periods" (
    "cluster_id" UUID NOT NULL,
    "tenant_id" UUID NOT NULL,
    "cluster_name" TEXT NOT NULL,
    "tier" TEXT NOT NULL,
    "started_at" TIMESTAMPTZ(6) NOT NULL,
    "ended_at" TIMESTAMPTZ(6),

    CONSTRAINT "usage_periods_pkey" PRIMARY KEY ("cluster_id","started_at")
);
CREATE INDEX "usage_periods_tenant_id_idx" ON "usage_periods"("tenant_id");

CREATE FUNCTION usage_tier(spec jsonb) RETURNS text LANGUAGE sql IMMUTABLE AS $$
  SELECT CASE spec #>> '{controlPlane,source,kind}' WHEN 'managed' THEN spec #>> '{controlPlane,source,size}' ELSE 'self-hosted' END
$$;

-- Earlier sizes are unknown, so existing clusters count from now.
ALTER TABLE clusters NO FORCE ROW LEVEL SECURITY;
INSERT INTO usage_periods (cluster_id, tenant_id, cluster_name, tier, started_at)
  SELECT id, tenant_id, name, usage_tier(spec), now() FROM clusters
  WHERE bootstrapped_at IS NOT NULL AND delete_requested_at IS NULL;
ALTER TABLE clusters FORCE ROW LEVEL SECURITY;

ALTER TABLE usage_periods ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON usage_periods TO quorate_app USING (tenant_id = app_tenant_id());
CREATE POLICY system_access ON usage_periods TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT ON usage_periods TO quorate_app;
GRANT SELECT, INSERT, UPDATE ON usage_periods TO quorate_system;

-- Triggers also count what the previous release changes. Only the reconciler fires them: requests write none of these
-- columns, and a platform restore only inserts.
CREATE FUNCTION record_usage() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE changed_at timestamptz := clock_timestamp();
BEGIN
  IF TG_OP = 'DELETE' THEN
    UPDATE usage_periods SET ended_at = coalesce(OLD.delete_requested_at, changed_at)
      WHERE cluster_id = OLD.id AND ended_at IS NULL;
  ELSE
    UPDATE usage_periods SET ended_at = changed_at
      WHERE cluster_id = NEW.id AND ended_at IS NULL AND tier <> usage_tier(NEW.spec);
    INSERT INTO usage_periods (cluster_id, tenant_id, cluster_name, tier, started_at)
      SELECT NEW.id, NEW.tenant_id, NEW.name, usage_tier(NEW.spec), changed_at
      WHERE NOT EXISTS (SELECT FROM usage_periods WHERE cluster_id = NEW.id AND ended_at IS NULL);
  END IF;
  RETURN NULL;
END $$;

CREATE TRIGGER clusters_usage_update AFTER UPDATE OF bootstrapped_at, observed_generation ON clusters FOR EACH ROW
  WHEN (NEW.bootstrapped_at IS NOT NULL AND NEW.delete_requested_at IS NULL
        AND (OLD.bootstrapped_at IS NULL OR OLD.observed_generation <> NEW.observed_generation))
  EXECUTE FUNCTION record_usage();
CREATE TRIGGER clusters_usage_delete AFTER DELETE ON clusters FOR EACH ROW EXECUTE FUNCTION record_usage();
