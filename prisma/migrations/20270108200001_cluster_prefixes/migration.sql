-- A role can reach clusters by their names (docs/adr/0017). Release 0.8.0 sets no patterns, so it sees the same rows as before.
-- Lock cost: the tables whose policies change are locked until the commit, and none is scanned.

-- app.cluster_patterns is a list of LIKE patterns. Without it, the result is null.
CREATE FUNCTION app_covers(cluster_name text) RETURNS boolean LANGUAGE sql STABLE PARALLEL SAFE
  AS $$ SELECT cluster_name LIKE ANY (string_to_array(nullif(current_setting('app.cluster_patterns', true), ''), ',')) $$;

CREATE FUNCTION app_granted_clusters() RETURNS uuid[] LANGUAGE sql STABLE PARALLEL SAFE
  AS $$ SELECT string_to_array(nullif(current_setting('app.clusters', true), ''), ',')::uuid[] $$;

ALTER POLICY cluster_access ON clusters
  USING (tenant_id = app_tenant_id() AND (id = ANY (app_granted_clusters()) OR app_covers(name)))
  WITH CHECK (tenant_id = app_tenant_id() AND (id = ANY (app_granted_clusters()) OR app_covers(name)));
CREATE POLICY creation_by_name ON clusters AS RESTRICTIVE FOR INSERT TO quorate_cluster WITH CHECK (app_covers(name));
GRANT INSERT ON clusters TO quorate_cluster;

CREATE FUNCTION claim_standby_by_name(candidates uuid[], cluster_name text) RETURNS uuid
  LANGUAGE sql SECURITY DEFINER SET search_path = public, pg_temp
  AS $$ SELECT CASE WHEN app_covers(cluster_name) THEN claim_standby(candidates, cluster_name) END $$;
REVOKE EXECUTE ON FUNCTION claim_standby_by_name FROM PUBLIC;
GRANT EXECUTE ON FUNCTION claim_standby_by_name TO quorate_cluster;

-- It reads a table, so a policy calls it as (SELECT app_clusters()), which runs once for each statement.
CREATE OR REPLACE FUNCTION app_clusters() RETURNS uuid[] LANGUAGE plpgsql STABLE PARALLEL SAFE AS $$
BEGIN
  IF coalesce(current_setting('app.cluster_patterns', true), '') = '' THEN
    RETURN app_granted_clusters();
  END IF;
  RETURN app_granted_clusters() || ARRAY(SELECT id FROM clusters WHERE tenant_id = app_tenant_id() AND app_covers(name));
END $$;

DO $$
DECLARE
  t text;
  reached constant text := 'tenant_id = app_tenant_id() AND cluster_id = ANY ((SELECT app_clusters())::uuid[])';
BEGIN
  FOREACH t IN ARRAY ARRAY['backup_schedules', 'cluster_machines', 'cluster_monitors', 'cluster_revisions', 'cluster_samples',
                           'config_patches', 'etcd_backups', 'events', 'machine_marks', 'machine_sets', 'machines',
                           'operations', 'remediations'] LOOP
    EXECUTE format('ALTER POLICY cluster_access ON %I USING (%s) WITH CHECK (%s)', t, reached, reached);
  END LOOP;
  -- These rows outlive their cluster, and keep its name.
  FOREACH t IN ARRAY ARRAY['backup_schedules', 'etcd_backups', 'operations'] LOOP
    EXECUTE format('CREATE POLICY access_by_name ON %I FOR SELECT TO quorate_cluster USING (tenant_id = app_tenant_id() AND app_covers(cluster_name))', t);
  END LOOP;
END $$;

-- A deleted cluster's operations are kept for longer than its events and its last change.
CREATE POLICY access_by_name ON events FOR SELECT TO quorate_cluster
  USING (tenant_id = app_tenant_id() AND cluster_id IN (SELECT cluster_id FROM operations WHERE app_covers(cluster_name)));
ALTER POLICY cluster_access ON outbox
  USING (tenant_id = app_tenant_id() AND (change <> 'deleted' OR object_id = ANY (app_granted_clusters())
         OR EXISTS (SELECT FROM operations o WHERE o.cluster_id = object_id AND app_covers(o.cluster_name))));
