-- The order and the incidents of webhook deliveries, the topics of events, and the warnings about API tokens.
-- Lock cost: catalog changes.
ALTER TABLE "api_tokens" ADD COLUMN "reissued_at" TIMESTAMPTZ(6), ADD COLUMN "warned_of_expiry" TIMESTAMPTZ(6);

ALTER TABLE "webhook_deliveries"
  ADD COLUMN "outbox_seq" BIGINT NOT NULL DEFAULT 0,
  ADD COLUMN "incident" TEXT,
  ADD COLUMN "ends_incident" BOOLEAN NOT NULL DEFAULT false,
  ADD COLUMN "early_attempts" INTEGER NOT NULL DEFAULT 0;

ALTER TABLE "events" ADD COLUMN "topic" TEXT;

-- The kinds are those of src/domain/fleet-upgrades/rollout.ts.
CREATE FUNCTION rollout_kind(rollout jsonb) RETURNS text LANGUAGE sql IMMUTABLE AS $$
  SELECT CASE
    WHEN rollout ->> 'platform_config_id' IS NOT NULL THEN 'config'
    WHEN rollout #>> '{drain,isLost}' = 'true' THEN 'lost-site'
    WHEN rollout ->> 'drain' IS NOT NULL THEN 'drain'
    WHEN rollout ->> 'automatic' = 'true' THEN 'patch'
    ELSE 'versions'
  END
$$;

CREATE OR REPLACE FUNCTION record_fleet_upgrade_event() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE event_id uuid := gen_random_uuid();
BEGIN
  IF NEW.automatic AND NOT EXISTS (SELECT FROM fleet_upgrade_clusters WHERE fleet_upgrade_id = NEW.id AND state <> 'Skipped') THEN
    RETURN NULL;
  END IF;
  INSERT INTO events (id, tenant_id, type, reason, message, topic)
  VALUES (event_id, NEW.tenant_id, CASE NEW.state WHEN 'Halted' THEN 'Warning' ELSE 'Normal' END, 'FleetUpgrade' || NEW.state,
          format('%s: %s', describe_rollout(to_jsonb(NEW)), NEW.message),
          rollout_kind(to_jsonb(NEW)));
  INSERT INTO outbox (tenant_id, kind, object_id, change) VALUES (NEW.tenant_id, 'Event', event_id, 'created');
  RETURN NULL;
END $$;

CREATE OR REPLACE FUNCTION record_fleet_upgrade_stall() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE event_id uuid := gen_random_uuid();
BEGIN
  INSERT INTO events (id, tenant_id, type, reason, message, topic)
  VALUES (event_id, NEW.tenant_id, 'Warning', 'FleetUpgradeStalled', format('%s: %s', describe_rollout(to_jsonb(NEW)), NEW.message),
          rollout_kind(to_jsonb(NEW)));
  INSERT INTO outbox (tenant_id, kind, object_id, change) VALUES (NEW.tenant_id, 'Event', event_id, 'created');
  RETURN NULL;
END $$;
