-- Records a platform event when a fleet upgrade succeeds or halts, for the operators' webhooks.
-- Lock cost: creating the trigger briefly blocks writes to fleet_upgrades.
CREATE FUNCTION record_fleet_upgrade_event() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE event_id uuid := gen_random_uuid();
BEGIN
  INSERT INTO events (id, tenant_id, type, reason, message)
  VALUES (event_id, NEW.tenant_id, CASE NEW.state WHEN 'Halted' THEN 'Warning' ELSE 'Normal' END, 'FleetUpgrade' || NEW.state,
          format('fleet upgrade %s to %s: %s', NEW.id,
                 concat_ws(' and ', 'Talos ' || NEW.talos_version, 'Kubernetes ' || NEW.kubernetes_version), NEW.message));
  INSERT INTO outbox (tenant_id, kind, object_id, change) VALUES (NEW.tenant_id, 'Event', event_id, 'created');
  RETURN NULL;
END $$;

CREATE TRIGGER fleet_upgrades_event AFTER UPDATE OF state ON fleet_upgrades FOR EACH ROW
  WHEN (NEW.state <> OLD.state AND NEW.state IN ('Succeeded', 'Halted'))
  EXECUTE FUNCTION record_fleet_upgrade_event();
