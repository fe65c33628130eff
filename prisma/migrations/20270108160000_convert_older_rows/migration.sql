-- Gives the rows of releases up to 0.7.0 today's shapes, so that no code has to read theirs. Release 0.8.0 writes none of
-- those shapes, and reads the new ones. Lock cost: these tables are locked while the first six are scanned once or twice.
ALTER TABLE clusters NO FORCE ROW LEVEL SECURITY;
ALTER TABLE machines NO FORCE ROW LEVEL SECURITY;
ALTER TABLE machine_marks NO FORCE ROW LEVEL SECURITY;
ALTER TABLE remediations NO FORCE ROW LEVEL SECURITY;
ALTER TABLE operations NO FORCE ROW LEVEL SECURITY;
ALTER TABLE reconcile_keys NO FORCE ROW LEVEL SECURITY;
-- The next migration converts these, which can have millions of rows, without a lock on the tables.
CREATE POLICY converting ON fleet_upgrades TO CURRENT_USER USING (true);
CREATE POLICY converting ON fleet_upgrade_clusters TO CURRENT_USER USING (true);
CREATE POLICY converting ON events TO CURRENT_USER USING (true);

-- A wait without a cause has one text for every reader. The next reconcile, which is due now, describes it again.
WITH cleared AS (
  UPDATE clusters
  SET stuck = jsonb_path_query_array(stuck, '$[*] ? (exists(@.cause))'),
      explain = jsonb_set(explain, '{waiting}', jsonb_path_query_array(explain, '$.waiting[*] ? (exists(@.cause))'), false)
  WHERE stuck @? '$[*] ? (!exists(@.cause))' OR explain @? '$.waiting[*] ? (!exists(@.cause))'
  RETURNING id
)
UPDATE reconcile_keys SET due_at = least(due_at, now()) FROM cleared WHERE key = 'cluster:' || cleared.id;

-- A replacement's operation named no machine. It is for the newest request that has no operation of its own. The request
-- of a control-plane machine is gone once its removal has begun, and its record in remediations then tells the machine.
UPDATE operations o SET machine_id = (
    SELECT asked.id FROM (
      SELECT machine_id, at FROM machine_marks WHERE cluster_id = o.cluster_id AND kind = 'replace'
      UNION ALL
      SELECT request_id, started_at FROM remediations
      WHERE cluster_id = o.cluster_id AND reason = 'AskedFor' AND started_at >= o.created_at) asked (id, at)
    WHERE NOT EXISTS (SELECT FROM operations own WHERE own.tenant_id = o.tenant_id AND own.cluster_id = o.cluster_id
                                                   AND own.machine_id = asked.id AND own.state IN ('Pending', 'Running'))
    ORDER BY asked.at DESC LIMIT 1)
WHERE kind = 'remediate' AND state IN ('Pending', 'Running') AND machine_id IS NULL;

-- Release 0.7.0 stored the failure of a new machine as a failed upgrade of the old one, which was never touched.
UPDATE clusters c SET failed_changes = coalesce(c.failed_changes, '{}') || jsonb_build_object('release', jsonb_strip_nulls(
    jsonb_build_object('at', failed -> 'sentAt', 'generation', c.generation, 'symptom', failed -> 'failure',
                       'cause', CASE WHEN c.managed THEN 'platform' ELSE 'tenant' END, 'message', failed -> 'successorFault',
                       'talosVersion', failed -> 'target', 'onSuccessor', true,
                       'workingVersion', nullif(coalesce(ltrim(m.facts ->> 'talosVersion', 'v'), c.reached_talos), failed ->> 'target'))))
FROM machines m, coalesce(m.upgrade -> 'failedUpgrade', m.upgrade) failed
WHERE m.cluster_id = c.id AND failed ? 'successorFault' AND failed ->> 'target' = c.spec ->> 'talosVersion'
  AND (c.failed_changes #>> '{release,talosVersion}' IS DISTINCT FROM failed ->> 'target'
       OR (c.failed_changes #>> '{release,at}')::timestamptz < (failed ->> 'sentAt')::timestamptz);
UPDATE machines SET upgrade = CASE WHEN NOT upgrade ? 'successorFault' THEN upgrade - 'failedUpgrade' END
WHERE upgrade ? 'successorFault' OR upgrade -> 'failedUpgrade' ? 'successorFault';

-- An upgrade did not record its installer's run, and a second run in the same boot would overwrite the fallback slot.
-- There is no such run if the machine has rebooted since, or is known to run Talos 1.12 or earlier, which reboots by itself.
UPDATE machines SET installer_run = jsonb_strip_nulls(jsonb_build_object(
    'bootId', upgrade -> 'bootId', 'version', upgrade -> 'target', 'schematicId', upgrade -> 'schematicId',
    'startedAt', upgrade -> 'sentAt', 'state', 'started'))
WHERE upgrade ->> 'kind' = 'upgrade' AND NOT upgrade ? 'recordsInstaller'
  AND installer_run ->> 'bootId' IS DISTINCT FROM upgrade ->> 'bootId'
  AND coalesce(facts ->> 'bootId', history ->> 'bootId', upgrade ->> 'bootId') = upgrade ->> 'bootId'
  AND coalesce(facts ->> 'talosVersion', upgrade ->> 'target') !~ '^v?1\.(\d|1[0-2])\.';

UPDATE clusters SET config_revision = coalesce(config_revision, 0), good_config_revision = coalesce(good_config_revision, 0)
WHERE config_revision IS NULL OR good_config_revision IS NULL;
ALTER TABLE clusters ALTER config_revision SET DEFAULT 0, ALTER config_revision SET NOT NULL,
                     ALTER good_config_revision SET DEFAULT 0, ALTER good_config_revision SET NOT NULL;

ALTER TABLE clusters FORCE ROW LEVEL SECURITY;
ALTER TABLE machines FORCE ROW LEVEL SECURITY;
ALTER TABLE machine_marks FORCE ROW LEVEL SECURITY;
ALTER TABLE remediations FORCE ROW LEVEL SECURITY;
ALTER TABLE operations FORCE ROW LEVEL SECURITY;
ALTER TABLE reconcile_keys FORCE ROW LEVEL SECURITY;
