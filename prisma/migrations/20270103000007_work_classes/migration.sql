-- Creations, upgrades and deletions are bulk work, which waits for the urgent work of running clusters.
ALTER TABLE reconcile_keys
  ADD COLUMN urgency text NOT NULL DEFAULT 'urgent',
  ADD COLUMN bulk_since timestamptz(6),
  ADD COLUMN queued_since timestamptz(6);

-- Whether a cluster's work has waited for a worker for a while. Tenants cannot read reconcile_keys.
CREATE FUNCTION work_is_queued(cluster uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = public, pg_temp AS $$
DECLARE queued boolean;
BEGIN
  PERFORM set_config('app.dating_verdict', 'on', true);
  SELECT least(k.queued_since, k.due_at) < now() - interval '5 seconds' AND (k.owner IS NULL OR k.lease_expires_at < now())
    INTO queued FROM reconcile_keys k WHERE k.key = 'cluster:' || cluster;
  PERFORM set_config('app.dating_verdict', '', true);
  RETURN queued IS TRUE;
END $$;
REVOKE EXECUTE ON FUNCTION work_is_queued FROM PUBLIC;
GRANT EXECUTE ON FUNCTION work_is_queued TO quorate_app, quorate_system, quorate_support, quorate_cluster;

-- A machine's limit for its start leaves out the time in its provider's queue. Lock cost: a catalog change.
ALTER TABLE machine_requests ADD COLUMN first_claimed_at timestamptz(6);
