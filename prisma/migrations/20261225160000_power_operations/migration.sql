-- Delivery of power operations to agents, and the terms on which a machine is deprovisioned.
-- Lock cost: catalog changes, and one scan of machine_requests for the index.
ALTER TABLE "provider_agents" ADD COLUMN "supports_power" BOOLEAN NOT NULL DEFAULT false;

ALTER TABLE "machine_requests"
  ADD COLUMN "only_if_stopped" BOOLEAN NOT NULL DEFAULT false,
  ADD COLUMN "keep_disk" BOOLEAN NOT NULL DEFAULT false;

CREATE INDEX machine_requests_power_idx ON machine_requests (provider_id) WHERE power_action IS NOT NULL;

CREATE TRIGGER machine_requests_notify_power AFTER UPDATE OF power_action ON machine_requests
  FOR EACH ROW WHEN (NEW.power_action IS NOT NULL) EXECUTE FUNCTION machine_requests_notify();
