-- Stale verdicts, and retention that a step of the clock cannot cut short. Lock cost: catalog changes.

-- Waiting for one table while holding others could deadlock with running servers, so give way and retry.
DO $$
DECLARE timeout text := current_setting('lock_timeout');
BEGIN
  FOR attempt IN 1..100 LOOP
    BEGIN
      SET LOCAL lock_timeout = '200ms';
      LOCK reconcile_keys, machines, backup_schedules;
      EXIT;
    EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
      PERFORM pg_sleep(0.2);
    END;
  END LOOP;
  PERFORM set_config('lock_timeout', timeout, true);
END $$;

-- When a worker last saw a deleted cluster's retention running.
ALTER TABLE "backup_schedules" ADD COLUMN "retention_seen_at" TIMESTAMPTZ(6);

-- Workers shorten a lease that a fast clock has set.
GRANT UPDATE (lease_expires_at) ON provider_states TO quorate_system;

-- Whether a reconcile key's times come from a clock that has since been set back. A key is due within 5 minutes,
-- unless it waits 48 to 72 minutes for a slow resync.
CREATE FUNCTION key_is_ahead(due_at timestamptz, started_at timestamptz, finished_at timestamptz) RETURNS boolean
LANGUAGE sql STABLE AS $$
  SELECT greatest(started_at, finished_at) > now() + interval '1 minute'
    OR due_at > now() + CASE WHEN due_at < finished_at + interval '48 minutes'
                             THEN interval '6 minutes' ELSE interval '73 minutes' END
$$;

-- verdict_is_stale runs as the tables' owner, on whom row-level security is forced too. These policies apply to no other role.
CREATE POLICY verdict_age ON reconcile_keys FOR SELECT TO CURRENT_USER USING (current_setting('app.dating_verdict', true) = 'on');
CREATE POLICY verdict_age ON machines FOR SELECT TO CURRENT_USER USING (current_setting('app.dating_verdict', true) = 'on');

-- Whether no probe has confirmed a cluster's verdict for 5 minutes. Each probe moves the cluster's due time ahead, but so
-- does a failed reconcile, which may not have got as far as the machines. Requests have no access to these rows.
CREATE FUNCTION verdict_is_stale(cluster uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = public, pg_temp AS $$
DECLARE stale boolean;
BEGIN
  PERFORM set_config('app.dating_verdict', 'on', true);
  SELECT k.due_at < now() - interval '5 minutes' OR key_is_ahead(k.due_at, k.started_at, k.finished_at)
         OR (k.failures > 0 AND NOT EXISTS (
           SELECT FROM machines m WHERE m.cluster_id = cluster
             AND m.facts_at BETWEEN now() - interval '6 minutes' AND now() + interval '5 minutes'))
    INTO stale FROM reconcile_keys k WHERE k.key = 'cluster:' || cluster;
  PERFORM set_config('app.dating_verdict', '', true);
  RETURN stale IS TRUE;
END $$;
REVOKE EXECUTE ON FUNCTION verdict_is_stale FROM PUBLIC;
GRANT EXECUTE ON FUNCTION verdict_is_stale TO quorate_app, quorate_system, quorate_support, quorate_cluster;
