-- Changes to the platform's config of managed control planes go out in stages (docs/adr/0036).
-- Lock cost: columns that are nullable or have a constant default (no rewrite).
CREATE TABLE "platform_configs" (
    "id" TEXT NOT NULL,
    "tenant_id" UUID NOT NULL,
    "revision" INTEGER NOT NULL,
    "patch_digest" TEXT,
    "wanted_at" TIMESTAMPTZ(6) NOT NULL,
    "stopped" BOOLEAN NOT NULL DEFAULT false,

    CONSTRAINT "platform_configs_pkey" PRIMARY KEY ("id")
);
ALTER TABLE platform_configs ENABLE ROW LEVEL SECURITY;
ALTER TABLE platform_configs FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON platform_configs TO quorate_app USING (tenant_id = app_tenant_id()) WITH CHECK (tenant_id = app_tenant_id());
CREATE POLICY system_access ON platform_configs TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, INSERT, UPDATE ON platform_configs TO quorate_system;
SELECT journal_table('platform_configs');

ALTER TABLE "clusters" ADD COLUMN "platform_config_id" TEXT, ADD COLUMN "observed_platform_config_id" TEXT;
ALTER TABLE "fleet_upgrades" ADD COLUMN "platform_config_id" TEXT, ADD COLUMN "superseded" BOOLEAN DEFAULT false;
ALTER TABLE "fleet_upgrade_clusters"
  ADD COLUMN "previous_config_id" TEXT,
  ADD COLUMN "begun_at" TIMESTAMPTZ(6),
  ADD COLUMN "begun_generation" INTEGER;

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
                           CASE WHEN NEW.platform_config_id IS NOT NULL THEN 'a new platform config' END), NEW.message));
  INSERT INTO outbox (tenant_id, kind, object_id, change) VALUES (NEW.tenant_id, 'Event', event_id, 'created');
  RETURN NULL;
END $$;
