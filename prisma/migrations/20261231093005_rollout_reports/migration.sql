-- The period that each cluster of a lost site has lost, and events that name a rollout by its kind.
-- Lock cost: a catalog change.
ALTER TABLE "fleet_upgrade_clusters" ADD COLUMN "lost_writes" JSONB;

-- src/domain/notifications/notification-table.ts tells the kinds apart by the first words.
CREATE FUNCTION describe_rollout(rollout jsonb) RETURNS text LANGUAGE sql STABLE AS $$
  SELECT CASE
    WHEN rollout ->> 'platform_config_id' IS NOT NULL THEN format('config rollout %s', rollout ->> 'id')
    WHEN rollout #>> '{drain,isLost}' = 'true' THEN
      format('recovery %s of lost provider %s at provider %s', rollout ->> 'id', rollout #>> '{drain,from}', rollout #>> '{drain,to}')
    WHEN rollout ->> 'drain' IS NOT NULL THEN
      format('drain %s of provider %s to provider %s', rollout ->> 'id', rollout #>> '{drain,from}', rollout #>> '{drain,to}')
    ELSE format('fleet upgrade %s to %s', rollout ->> 'id',
                concat_ws(' and ', 'Talos ' || (rollout ->> 'talos_version'), 'Kubernetes ' || (rollout ->> 'kubernetes_version')))
  END
$$;

CREATE OR REPLACE FUNCTION record_fleet_upgrade_event() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE event_id uuid := gen_random_uuid();
BEGIN
  IF NEW.automatic AND NOT EXISTS (SELECT FROM fleet_upgrade_clusters WHERE fleet_upgrade_id = NEW.id AND state <> 'Skipped') THEN
    RETURN NULL;
  END IF;
  INSERT INTO events (id, tenant_id, type, reason, message)
  VALUES (event_id, NEW.tenant_id, CASE NEW.state WHEN 'Halted' THEN 'Warning' ELSE 'Normal' END, 'FleetUpgrade' || NEW.state,
          format('%s: %s', describe_rollout(to_jsonb(NEW)), NEW.message));
  INSERT INTO outbox (tenant_id, kind, object_id, change) VALUES (NEW.tenant_id, 'Event', event_id, 'created');
  RETURN NULL;
END $$;

CREATE OR REPLACE FUNCTION record_fleet_upgrade_stall() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE event_id uuid := gen_random_uuid();
BEGIN
  INSERT INTO events (id, tenant_id, type, reason, message)
  VALUES (event_id, NEW.tenant_id, 'Warning', 'FleetUpgradeStalled', format('%s: %s', describe_rollout(to_jsonb(NEW)), NEW.message));
  INSERT INTO outbox (tenant_id, kind, object_id, change) VALUES (NEW.tenant_id, 'Event', event_id, 'created');
  RETURN NULL;
END $$;
