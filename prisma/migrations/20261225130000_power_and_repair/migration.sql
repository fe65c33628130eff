-- Power state and power operations of providers, and the repair attempts that come before a replacement.
-- Lock cost: catalog changes, and one scan of machine_requests for each check.
ALTER TABLE "providers" ADD COLUMN "supports_power" BOOLEAN NOT NULL DEFAULT false;

ALTER TABLE "machine_requests"
  ADD COLUMN "power_action" TEXT CHECK (power_action IN ('status', 'on', 'cycle')),
  ADD COLUMN "power_asked_at" TIMESTAMPTZ(6),
  ADD COLUMN "power_state" TEXT CHECK (power_state IN ('running', 'stopped', 'absent', 'unknown')),
  ADD COLUMN "power_state_at" TIMESTAMPTZ(6);

ALTER TABLE "machines" ADD COLUMN "repair" JSONB;
