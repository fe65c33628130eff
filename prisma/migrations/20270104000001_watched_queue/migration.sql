-- A cluster whose upgrade is queued gets cheap probes, which postpone its next full check. Lock cost: metadata only.
ALTER TABLE reconcile_keys ADD COLUMN check_at timestamptz(6);

-- Such a cluster stays due, and its verdict is current for as long as its probes succeed.
CREATE OR REPLACE FUNCTION verdict_is_stale(cluster uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = public, pg_temp AS $$
DECLARE stale boolean;
BEGIN
  PERFORM set_config('app.dating_verdict', 'on', true);
  SELECT least(greatest(k.check_at, k.due_at), k.unobserved_since) < now() - interval '5 minutes'
         OR key_is_ahead(k.due_at, k.started_at, k.finished_at)
         OR (k.failures > 0 AND (k.check_at > now()) IS NOT TRUE AND NOT EXISTS (
           SELECT FROM machines m WHERE m.cluster_id = cluster
             AND m.facts_at BETWEEN now() - interval '6 minutes' AND now() + interval '5 minutes'))
    INTO stale FROM reconcile_keys k WHERE k.key = 'cluster:' || cluster;
  PERFORM set_config('app.dating_verdict', '', true);
  RETURN stale IS TRUE;
END $$;
