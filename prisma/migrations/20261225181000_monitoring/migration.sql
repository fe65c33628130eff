-- Control-plane metrics. Lock cost: none, the tables are new.
CREATE TABLE "cluster_monitors" (
    "cluster_id" UUID NOT NULL,
    "tenant_id" UUID NOT NULL,
    "since" TIMESTAMPTZ(6) NOT NULL,
    "claimed_slot" TIMESTAMPTZ(6) NOT NULL,
    "state" JSONB,

    CONSTRAINT "cluster_monitors_pkey" PRIMARY KEY ("cluster_id")
) WITH (fillfactor = 50);

CREATE TABLE "cluster_samples" (
    "cluster_id" UUID NOT NULL,
    "tenant_id" UUID NOT NULL,
    "at" TIMESTAMPTZ(6) NOT NULL,
    "up_seconds" SMALLINT NOT NULL,
    "down_seconds" SMALLINT NOT NULL,
    "hourly" BOOLEAN NOT NULL,
    "metrics" REAL[],

    CONSTRAINT "cluster_samples_pkey" PRIMARY KEY ("cluster_id","hourly","at")
) WITH (autovacuum_vacuum_scale_factor = 0.05);

DO $$
DECLARE t text;
BEGIN
  FOREACH t IN ARRAY ARRAY['cluster_monitors', 'cluster_samples'] LOOP
    EXECUTE format('ALTER TABLE %I ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY', t);
    EXECUTE format('CREATE POLICY tenant_isolation ON %I TO quorate_app USING (tenant_id = app_tenant_id())', t);
    EXECUTE format('CREATE POLICY system_access ON %I TO quorate_system USING (true) WITH CHECK (true)', t);
    EXECUTE format('CREATE POLICY cluster_access ON %I TO quorate_cluster USING (tenant_id = app_tenant_id() AND cluster_id = ANY (app_clusters()))', t);
    EXECUTE format('CREATE POLICY support_access ON %I TO quorate_support USING (tenant_id = app_tenant_id() AND cluster_id = ANY (app_support_clusters()))', t);
    EXECUTE format('GRANT SELECT ON %I TO quorate_app, quorate_cluster, quorate_support', t);
    EXECUTE format('GRANT SELECT, INSERT, UPDATE, DELETE ON %I TO quorate_system', t);
  END LOOP;
END $$;
