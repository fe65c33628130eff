-- The conversion of a control plane to hidden nodes with konnectivity, and its rollout. No cluster changes.
-- Lock cost: catalog changes, and an index on a table with one row for each rollout.
ALTER TABLE "clusters" ADD COLUMN "conversion" JSONB, ADD COLUMN "converted_at" TIMESTAMPTZ(6);

ALTER TABLE "fleet_upgrades" ADD COLUMN "converts" BOOLEAN DEFAULT false;

-- A conversion waits for maintenance windows, so it must not keep out an upgrade. No provider's name has a space.
DROP INDEX fleet_upgrades_one_open_key;
CREATE UNIQUE INDEX fleet_upgrades_one_open_key
  ON fleet_upgrades (tenant_id, coalesce(drain ->> 'from', CASE WHEN converts THEN 'a conversion' ELSE '' END))
  WHERE ended_at IS NULL AND NOT automatic;

CREATE OR REPLACE FUNCTION rollout_kind(rollout jsonb) RETURNS text LANGUAGE sql IMMUTABLE AS $$
  SELECT CASE
    WHEN rollout ->> 'platform_config_id' IS NOT NULL THEN 'config'
    WHEN rollout ->> 'converts' = 'true' THEN 'conversion'
    WHEN rollout #>> '{drain,isLost}' = 'true' THEN 'lost-site'
    WHEN rollout ->> 'drain' IS NOT NULL THEN 'drain'
    WHEN rollout ->> 'automatic' = 'true' THEN 'patch'
    ELSE 'versions'
  END
$$;

CREATE OR REPLACE FUNCTION describe_rollout(rollout jsonb) RETURNS text LANGUAGE sql STABLE AS $$
  SELECT CASE
    WHEN rollout ->> 'platform_config_id' IS NOT NULL THEN format('config rollout %s', rollout ->> 'id')
    WHEN rollout ->> 'converts' = 'true' THEN format('conversion %s to hidden nodes', rollout ->> 'id')
    WHEN rollout #>> '{drain,isLost}' = 'true' THEN
      format('recovery %s of lost provider %s at provider %s', rollout ->> 'id', rollout #>> '{drain,from}', rollout #>> '{drain,to}')
    WHEN rollout ->> 'drain' IS NOT NULL THEN
      format('drain %s of provider %s to provider %s', rollout ->> 'id', rollout #>> '{drain,from}', rollout #>> '{drain,to}')
    ELSE format('fleet upgrade %s to %s', rollout ->> 'id',
                concat_ws(' and ', 'Talos ' || (rollout ->> 'talos_version'), 'Kubernetes ' || (rollout ->> 'kubernetes_version')))
  END
$$;
