-- A tenant that kept changing the size, and so never reached one, was counted at the old size. Earlier hours stay as they
-- were reported. Lock cost: writes to clusters wait while its trigger is replaced.

-- The size for which a managed control plane's largest and newest machine was requested, if that was after `since`.
-- Otherwise NULL. Sizes can share a shape, so the time of the request decides among them.
CREATE FUNCTION size_of_largest_machine(cluster uuid, since timestamptz) RETURNS text LANGUAGE sql STABLE AS $$
  WITH largest AS (
    SELECT s.source, s.former_sizes, r.created_at, r.spec -> 'shape' AS shape, rs.shape AS wanted_shape
    FROM machine_sets s JOIN machine_request_sets rs ON rs.machine_set_id = s.id
      JOIN machine_requests r ON r.cluster_id = cluster AND r.request_set_id = rs.id
    WHERE s.cluster_id = cluster AND s.source_kind = 'managed' AND r.phase = 'Provisioned' AND r.abandoned_at IS NULL
    ORDER BY (r.spec #>> '{shape,memoryBytes}')::numeric DESC, (r.spec #>> '{shape,cpus}')::numeric DESC, r.created_at DESC
    LIMIT 1
  )
  SELECT coalesce(
    (SELECT former ->> 'size' FROM jsonb_array_elements(former_sizes) former
     WHERE former -> 'shape' = shape AND ((former ->> 'until')::timestamptz >= created_at OR shape <> wanted_shape)
     ORDER BY former ->> 'until' LIMIT 1),
    source ->> 'size')
  FROM largest WHERE created_at > since
$$;

-- Whether the tenant has asked for another size than the counted one, and left it again after `since`.
CREATE FUNCTION has_left_uncounted_size(cluster uuid, counted text, since timestamptz) RETURNS boolean LANGUAGE sql STABLE AS $$
  SELECT EXISTS (
    SELECT FROM machine_sets s, jsonb_array_elements(s.former_sizes) former
    WHERE s.cluster_id = cluster AND former ->> 'size' <> counted AND (former ->> 'until')::timestamptz > since)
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

DROP FUNCTION begun_larger_size;

-- It now also fires on each status write during a resize, because machines join between the changes of the condition.
CREATE OR REPLACE TRIGGER clusters_usage_update
  AFTER UPDATE OF bootstrapped_at, observed_generation, delete_requested_at, pause ON clusters FOR EACH ROW
  WHEN (NEW.tenant_id <> standby_tenant_id() AND (
    (OLD.bootstrapped_at, OLD.observed_generation, OLD.delete_requested_at, has_its_size(OLD.conditions)) IS DISTINCT FROM
    (NEW.bootstrapped_at, NEW.observed_generation, NEW.delete_requested_at, has_its_size(NEW.conditions))
    OR OLD.pause IS NOT NULL OR NEW.pause IS NOT NULL
    OR NEW.conditions @> '[{"type": "ControlPlaneSized", "status": "False"}]'))
  EXECUTE FUNCTION record_usage();
