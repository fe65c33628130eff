-- Standby control planes (docs/adr/0034). Lock cost: the tables below are locked briefly, and only tenants is scanned.

-- claim_standby runs as the tables' owner, on whom row-level security is forced too. These policies apply to no other role.
DO $$
DECLARE
  tables text[] := '{tenants,clusters,reconcile_keys,machine_sets,config_patches,machine_requests,cluster_machines,operations,
    events,remediations,step_journal,cluster_samples,cluster_monitors,usage_periods}';
  target text;
  timeout text := current_setting('lock_timeout');
BEGIN
  -- Waiting for one table while holding others could deadlock with running servers, so give way and retry.
  FOR attempt IN 1..100 LOOP
    BEGIN
      SET LOCAL lock_timeout = '200ms';
      EXECUTE format('LOCK %s', array_to_string(tables, ','));
      EXIT;
    EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
      PERFORM pg_sleep(0.2);
    END;
  END LOOP;
  PERFORM set_config('lock_timeout', timeout, true);
  FOREACH target IN ARRAY tables LOOP
    EXECUTE format('CREATE POLICY standby_claim ON %I TO CURRENT_USER USING (current_setting(%L, true) = %L)',
      target, 'app.claiming', 'on');
  END LOOP;
END $$;

ALTER TABLE "clusters" ADD COLUMN "talos_name" TEXT, ADD COLUMN "standby_timeline" UUID;

ALTER TABLE tenants DROP CONSTRAINT tenants_kind_check;
ALTER TABLE tenants ADD CONSTRAINT tenants_kind_check CHECK (kind IN ('tenant', 'platform', 'standby'));

CREATE TABLE "standby_pools" (
    "id" UUID NOT NULL,
    "tenant_id" UUID NOT NULL,
    "size" TEXT NOT NULL,
    "provider" TEXT NOT NULL,
    "talos_version" TEXT NOT NULL,
    "kubernetes_version" TEXT NOT NULL,
    "count" INTEGER NOT NULL,
    "spec" JSONB NOT NULL,
    "problem" TEXT,
    "hits" INTEGER NOT NULL DEFAULT 0,
    "misses" INTEGER NOT NULL DEFAULT 0,

    CONSTRAINT "standby_pools_pkey" PRIMARY KEY ("id")
);
CREATE UNIQUE INDEX "standby_pools_key" ON "standby_pools"("tenant_id", "size", "provider", "talos_version", "kubernetes_version");

ALTER TABLE standby_pools ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON standby_pools TO quorate_app USING (tenant_id = app_tenant_id()) WITH CHECK (tenant_id = app_tenant_id());
CREATE POLICY system_access ON standby_pools TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, INSERT, UPDATE, DELETE ON standby_pools TO quorate_app;
GRANT SELECT, UPDATE ON standby_pools TO quorate_system;
SELECT journal_table('standby_pools', '{hits,misses,problem}');

-- STANDBY_TENANT_ID in src/domain/standbys/standby.ts. Its row is created with the first pool.
CREATE FUNCTION standby_tenant_id() RETURNS uuid LANGUAGE sql IMMUTABLE PARALLEL SAFE
  AS $$ SELECT '00000000-0000-7000-8000-000000000001'::uuid $$;

-- A standby has no usage. Its claim resets observed_generation, which opens the tenant's first period.
CREATE OR REPLACE TRIGGER clusters_usage_update AFTER UPDATE OF bootstrapped_at, observed_generation ON clusters FOR EACH ROW
  WHEN (NEW.bootstrapped_at IS NOT NULL AND NEW.delete_requested_at IS NULL AND NEW.tenant_id <> standby_tenant_id()
        AND (OLD.bootstrapped_at IS NULL OR OLD.observed_generation <> NEW.observed_generation))
  EXECUTE FUNCTION record_usage();

-- Gives the calling tenant one of the candidates that is still a Ready standby, and returns its ID, or NULL. The caller
-- writes the template in the same transaction. test/isolation/standbys.spec.ts lists what happens to each table.
CREATE FUNCTION claim_standby(candidates uuid[], cluster_name text) RETURNS uuid
LANGUAGE plpgsql SECURITY DEFINER SET search_path = public, pg_temp AS $$
DECLARE
  claimant uuid := app_tenant_id();
  candidate uuid;
BEGIN
  PERFORM set_config('app.claiming', 'on', true);
  IF NOT EXISTS (SELECT FROM tenants WHERE id = claimant AND kind = 'tenant' AND deleted_at IS NULL) THEN
    RETURN NULL;
  END IF;
  FOR candidate IN SELECT id FROM clusters WHERE id = ANY (candidates) AND tenant_id = standby_tenant_id() ORDER BY id LOOP
    -- Skip a standby that another sync is claiming, but wait for a reconciler's write, which locks the key first.
    CONTINUE WHEN NOT pg_try_advisory_xact_lock(hashtextextended('standby:' || candidate, 0));
    PERFORM FROM reconcile_keys WHERE key = 'cluster:' || candidate AND tenant_id = standby_tenant_id() FOR UPDATE;

    -- The status starts over, as for a new cluster. Backup age counts from bootstrapped_at.
    UPDATE clusters
    SET tenant_id = claimant, talos_name = name, name = cluster_name, standby_timeline = NULL,
        generation = 0, observed_generation = 0, version = 0, created_at = now(), bootstrapped_at = now(),
        state = 'Provisioning', conditions = '[]', explain = '{}', stuck = '[]'
    WHERE id = candidate AND tenant_id = standby_tenant_id() AND state = 'Ready'
      AND delete_requested_at IS NULL AND recovery IS NULL AND standby_timeline = (SELECT timeline FROM journal_state);
    CONTINUE WHEN NOT FOUND;

    -- A running reconcile still believes in the standby tenant, so none of its writes may succeed.
    UPDATE reconcile_keys
    SET tenant_id = claimant, fence = fence + 1, owner = NULL, lease_expires_at = NULL, failures = 0, last_error = NULL,
        due_at = now()
    WHERE key = 'cluster:' || candidate;

    UPDATE machine_sets SET tenant_id = claimant WHERE cluster_id = candidate;
    UPDATE config_patches SET tenant_id = claimant WHERE cluster_id = candidate AND tenant_id = standby_tenant_id();
    UPDATE machine_requests SET ordered_by = claimant WHERE cluster_id = candidate;

    DELETE FROM cluster_machines WHERE tenant_id = standby_tenant_id() AND cluster_id = candidate;
    DELETE FROM operations WHERE tenant_id = standby_tenant_id() AND cluster_id = candidate;
    DELETE FROM events WHERE tenant_id = standby_tenant_id() AND cluster_id = candidate;
    DELETE FROM remediations WHERE cluster_id = candidate;
    DELETE FROM step_journal WHERE cluster_id = candidate;
    DELETE FROM cluster_samples WHERE cluster_id = candidate;
    DELETE FROM cluster_monitors WHERE cluster_id = candidate;
    RETURN candidate;
  END LOOP;
  RETURN NULL;
END $$;
REVOKE EXECUTE ON FUNCTION claim_standby FROM PUBLIC;
GRANT EXECUTE ON FUNCTION claim_standby TO quorate_app;
