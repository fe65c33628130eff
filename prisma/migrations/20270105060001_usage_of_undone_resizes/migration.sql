-- A machine that was requested during an undone resize to a smaller size of the same shape made a later repair count at
-- that size. Earlier hours stay as they were reported. Lock cost: none.

-- Whether a managed control plane has no more machines than its size, and none of another shape.
CREATE FUNCTION has_only_wanted_machines(cluster uuid) RETURNS boolean LANGUAGE sql STABLE AS $$
  SELECT coalesce(count(*) <= min(s.replicas) AND bool_and(r.spec -> 'shape' = rs.shape), true)
  FROM machine_sets s JOIN machine_request_sets rs ON rs.machine_set_id = s.id
    JOIN machine_requests r ON r.cluster_id = cluster AND r.request_set_id = rs.id
  WHERE s.cluster_id = cluster AND s.source_kind = 'managed' AND r.phase = 'Provisioned' AND r.abandoned_at IS NULL
$$;

CREATE OR REPLACE FUNCTION record_usage() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = public, pg_temp AS $$
DECLARE
  changed_at timestamptz := clock_timestamp();
  latest usage_periods;
  due text;
BEGIN
  PERFORM set_config('app.recording_usage', 'on', true);
  IF TG_OP = 'DELETE' OR usage_has_ended(NEW.delete_requested_at, NEW.pause) THEN
    -- The second case is a period that was closed by a clock which has since been set back.
    UPDATE usage_periods
      SET ended_at = least(changed_at, CASE WHEN OLD.delete_requested_at IS NULL THEN NEW.delete_requested_at END)
      WHERE cluster_id = OLD.id AND (ended_at IS NULL OR ended_at > changed_at);
  ELSE
    SELECT * INTO latest FROM usage_periods WHERE cluster_id = NEW.id ORDER BY ended_at IS NULL DESC, started_at DESC LIMIT 1;
    due := CASE
      WHEN NOT FOUND AND NEW.bootstrapped_at IS NULL THEN NULL
      WHEN NEW.observed_generation = NEW.generation AND has_its_size(NEW.conditions) THEN usage_tier(NEW.spec)
      -- The size may have changed while the cluster was being created.
      WHEN NOT FOUND THEN coalesce(size_of_largest_machine(NEW.id, '-infinity'), usage_tier(NEW.spec))
      WHEN usage_tier(NEW.spec) = latest.tier AND has_only_wanted_machines(NEW.id) THEN latest.tier
      -- A tenant that keeps a resize from ending would otherwise keep the larger machines at the old size.
      WHEN is_tenant_pause(NEW.pause) OR has_left_uncounted_size(NEW.id, latest.tier, latest.started_at)
        THEN coalesce(size_of_largest_machine(NEW.id, latest.started_at), latest.tier)
      ELSE latest.tier
    END;
    IF due IS DISTINCT FROM latest.tier OR latest.ended_at IS NOT NULL THEN
      UPDATE usage_periods SET ended_at = changed_at WHERE cluster_id = NEW.id AND ended_at IS NULL;
      INSERT INTO usage_periods (cluster_id, tenant_id, cluster_name, tier, started_at)
        VALUES (NEW.id, NEW.tenant_id, NEW.name, due, changed_at);
    END IF;
  END IF;
  PERFORM set_config('app.recording_usage', '', true);
  RETURN NULL;
END $$;
