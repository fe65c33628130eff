-- The columns allow NULL, because a platform restore may insert rows that were recorded without them.
ALTER TABLE "fleet_upgrades"
  ADD COLUMN "forgiven_tenants" INTEGER,
  ADD COLUMN "stalled" BOOLEAN;

ALTER TABLE "fleet_upgrade_clusters"
  ADD COLUMN "progressed_at" TIMESTAMPTZ(6),
  ADD COLUMN "tenant_failure" BOOLEAN;

-- An upgrade without begun_at counts as one that the tenant started.
UPDATE fleet_upgrade_clusters SET begun_at = coalesce(begun_at, now()), progressed_at = now() WHERE state = 'Upgrading';

CREATE FUNCTION record_fleet_upgrade_stall() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE event_id uuid := gen_random_uuid();
BEGIN
  INSERT INTO events (id, tenant_id, type, reason, message)
  VALUES (event_id, NEW.tenant_id, 'Warning', 'FleetUpgradeStalled', format('fleet upgrade %s: %s', NEW.id, NEW.message));
  INSERT INTO outbox (tenant_id, kind, object_id, change) VALUES (NEW.tenant_id, 'Event', event_id, 'created');
  RETURN NULL;
END $$;

CREATE TRIGGER fleet_upgrades_stall_event AFTER UPDATE OF stalled ON fleet_upgrades FOR EACH ROW
  WHEN (NEW.stalled AND OLD.stalled IS NOT TRUE)
  EXECUTE FUNCTION record_fleet_upgrade_stall();
