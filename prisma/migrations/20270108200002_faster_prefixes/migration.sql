-- A cluster-scoped caller's list of events uses the index on the cluster again, and its patterns are read once for each statement.
-- Lock cost: two tables are locked until the commit, and neither is scanned.

-- Also the deleted clusters that a pattern covers. Their operations are kept for longer than their events.
CREATE FUNCTION app_clusters_with_history() RETURNS uuid[] LANGUAGE plpgsql STABLE PARALLEL SAFE AS $$
DECLARE
  patterns constant text[] := string_to_array(nullif(current_setting('app.cluster_patterns', true), ''), ',');
BEGIN
  IF patterns IS NULL THEN
    RETURN app_clusters();
  END IF;
  RETURN app_clusters() || ARRAY(SELECT DISTINCT cluster_id FROM operations WHERE tenant_id = app_tenant_id() AND cluster_name LIKE ANY (patterns));
END $$;

DROP POLICY access_by_name ON events;
ALTER POLICY cluster_access ON events
  USING (tenant_id = app_tenant_id() AND cluster_id = ANY ((SELECT app_clusters_with_history())::uuid[]));

-- An operation has its cluster's name, so it needs no list of the IDs that the patterns cover.
DROP POLICY access_by_name ON operations;
ALTER POLICY cluster_access ON operations
  USING (tenant_id = (SELECT app_tenant_id()) AND (
    cluster_name LIKE ANY ((SELECT string_to_array(nullif(current_setting('app.cluster_patterns', true), ''), ','))::text[])
    OR cluster_id = ANY ((SELECT app_granted_clusters())::uuid[])));
