-- The event of a finished or halted drain or lost site names the provider that takes the clusters.
-- Lock cost: none.
CREATE OR REPLACE FUNCTION record_fleet_upgrade_event() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE event_id uuid := gen_random_uuid();
BEGIN
  IF NEW.automatic AND NOT EXISTS (SELECT FROM fleet_upgrade_clusters WHERE fleet_upgrade_id = NEW.id AND state <> 'Skipped') THEN
    RETURN NULL;
  END IF;
  INSERT INTO events (id, tenant_id, type, reason, message)
  VALUES (event_id, NEW.tenant_id, CASE NEW.state WHEN 'Halted' THEN 'Warning' ELSE 'Normal' END, 'FleetUpgrade' || NEW.state,
          format('fleet upgrade %s to %s: %s', NEW.id,
                 concat_ws(' and ', 'Talos ' || NEW.talos_version, 'Kubernetes ' || NEW.kubernetes_version,
                           CASE WHEN NEW.platform_config_id IS NOT NULL THEN 'a new platform config' END,
                           'provider ' || (NEW.drain->>'to')), NEW.message));
  INSERT INTO outbox (tenant_id, kind, object_id, change) VALUES (NEW.tenant_id, 'Event', event_id, 'created');
  RETURN NULL;
END $$;
