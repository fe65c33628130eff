-- Usage counts a size once it is reached, and a deletion while its tenant's pause holds it. Earlier hours stay as they
-- were reported. Lock cost: clusters and the tables with new policies are locked while clusters is scanned.

-- PLATFORM_OPERATOR in src/domain/access/pause-owner.ts.
CREATE FUNCTION is_tenant_pause(pause jsonb) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT coalesce(pause ->> 'by' <> 'a platform operator', false)
$$;

CREATE FUNCTION usage_has_ended(delete_requested_at timestamptz, pause jsonb) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT delete_requested_at IS NOT NULL AND NOT is_tenant_pause(pause)
$$;

CREATE FUNCTION has_its_size(conditions jsonb) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT conditions @> '[{"type": "ControlPlaneSized", "status": "True"}]'
$$;

-- The size of a managed control plane's largest machine, if that has joined a smaller one. Otherwise NULL. The template
-- may have changed again since, and former_sizes then has the name.
CREATE FUNCTION begun_larger_size(cluster uuid) RETURNS text LANGUAGE sql STABLE AS $$
  WITH running AS (
    SELECT s.source, s.former_sizes, r.created_at, r.spec -> 'shape' AS shape,
           ARRAY[(r.spec #>> '{shape,memoryBytes}')::numeric, (r.spec #>> '{shape,cpus}')::numeric] AS rank
    FROM machine_sets s JOIN machine_request_sets rs ON rs.machine_set_id = s.id
      JOIN machine_requests r ON r.cluster_id = cluster AND r.request_set_id = rs.id
    WHERE s.cluster_id = cluster AND s.source_kind = 'managed' AND r.phase = 'Provisioned' AND r.abandoned_at IS NULL
  )
  SELECT coalesce(
    (SELECT former ->> 'size' FROM jsonb_array_elements(former_sizes) former
     WHERE former -> 'shape' = largest.shape ORDER BY former ->> 'until' DESC LIMIT 1),
    source ->> 'size')
  FROM (SELECT * FROM running ORDER BY rank DESC, created_at LIMIT 1) largest
  WHERE EXISTS (SELECT FROM running WHERE rank < largest.rank AND created_at < largest.created_at)
$$;

ALTER TABLE clusters NO FORCE ROW LEVEL SECURITY;

-- Requests now fire record_usage too, so it runs as the tables' owner, on whom row-level security is forced. These
-- policies apply to no other role.
CREATE POLICY usage_record ON usage_periods TO CURRENT_USER USING (current_setting('app.recording_usage', true) = 'on');
CREATE POLICY usage_record ON machine_sets FOR SELECT TO CURRENT_USER USING (current_setting('app.recording_usage', true) = 'on');
CREATE POLICY usage_record ON machine_request_sets FOR SELECT TO CURRENT_USER USING (current_setting('app.recording_usage', true) = 'on');
CREATE POLICY usage_record ON machine_requests FOR SELECT TO CURRENT_USER USING (current_setting('app.recording_usage', true) = 'on');

SELECT set_config('app.recording_usage', 'on', true);

-- Reports used to cut these periods at the deletion's request.
UPDATE usage_periods u SET ended_at = c.delete_requested_at FROM clusters c
  WHERE c.id = u.cluster_id AND c.delete_requested_at < coalesce(u.ended_at, 'infinity');

-- From now on, a resize that is under way counts at the size from before it began, and a held deletion counts again.
WITH due AS (
  SELECT c.id, c.tenant_id, c.name, latest.ended_at IS NULL AS is_open,
         latest.tier AS counted,
         coalesce(CASE WHEN is_tenant_pause(c.pause) THEN begun_larger_size(c.id) END, reached.tier, latest.tier) AS tier
  FROM clusters c
    CROSS JOIN LATERAL (SELECT * FROM usage_periods WHERE cluster_id = c.id ORDER BY started_at DESC LIMIT 1) latest
    LEFT JOIN LATERAL (
      SELECT u.tier FROM usage_periods u, jsonb_array_elements(c.conditions) sized
      WHERE u.cluster_id = c.id AND sized ->> 'type' = 'ControlPlaneSized' AND sized ->> 'status' = 'False'
        AND u.started_at < (sized ->> 'lastTransitionTime')::timestamptz
      ORDER BY u.started_at DESC LIMIT 1) reached ON true
  WHERE NOT usage_has_ended(c.delete_requested_at, c.pause)
), changed AS (
  SELECT *, clock_timestamp() AS changed_at FROM due WHERE tier <> counted OR NOT is_open
), closed AS (
  UPDATE usage_periods u SET ended_at = changed_at FROM changed WHERE u.cluster_id = changed.id AND u.ended_at IS NULL
)
INSERT INTO usage_periods (cluster_id, tenant_id, cluster_name, tier, started_at)
  SELECT id, tenant_id, name, tier, changed_at FROM changed;

SELECT set_config('app.recording_usage', '', true);
ALTER TABLE clusters FORCE ROW LEVEL SECURITY;

-- As a trigger, it also counts what the previous release changes.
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
      WHEN NOT FOUND THEN CASE WHEN NEW.bootstrapped_at IS NOT NULL THEN usage_tier(NEW.spec) END
      WHEN NEW.observed_generation = NEW.generation AND has_its_size(NEW.conditions) THEN usage_tier(NEW.spec)
      -- A tenant that pauses a resize just before its end would otherwise keep the larger machines at the old size.
      WHEN is_tenant_pause(NEW.pause) THEN coalesce(begun_larger_size(NEW.id), latest.tier)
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
REVOKE EXECUTE ON FUNCTION record_usage FROM PUBLIC;

-- Each status write sets observed_generation. A standby has no usage, and its claim resets observed_generation.
CREATE OR REPLACE TRIGGER clusters_usage_update
  AFTER UPDATE OF bootstrapped_at, observed_generation, delete_requested_at, pause ON clusters FOR EACH ROW
  WHEN (NEW.tenant_id <> standby_tenant_id() AND (
    (OLD.bootstrapped_at, OLD.observed_generation, OLD.delete_requested_at, has_its_size(OLD.conditions)) IS DISTINCT FROM
    (NEW.bootstrapped_at, NEW.observed_generation, NEW.delete_requested_at, has_its_size(NEW.conditions))
    OR OLD.pause IS NOT NULL OR NEW.pause IS NOT NULL))
  EXECUTE FUNCTION record_usage();
