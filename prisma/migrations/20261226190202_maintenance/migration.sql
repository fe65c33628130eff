-- Maintenance windows and automatic patch upgrades (docs/adr/0035).
-- Lock cost: columns with constant defaults (no rewrite), and one scan each of "clusters" and the fleet upgrade tables.
ALTER TABLE "clusters"
  ADD COLUMN "maintenance" JSONB NOT NULL DEFAULT '{}',
  ADD COLUMN "requested_changes" INTEGER NOT NULL DEFAULT 0,
  ADD COLUMN "settled_changes" INTEGER NOT NULL DEFAULT 0;
CREATE INDEX clusters_followers_idx ON clusters (id) WHERE spec ? 'follows';
GRANT UPDATE (requested_changes) ON clusters TO quorate_support;

ALTER TABLE "fleet_upgrades"
  ADD COLUMN "automatic" BOOLEAN NOT NULL DEFAULT false,
  ADD COLUMN "overrides_window" BOOLEAN NOT NULL DEFAULT false;
DROP INDEX fleet_upgrades_one_open_key;
CREATE UNIQUE INDEX fleet_upgrades_one_open_key ON fleet_upgrades (tenant_id) WHERE ended_at IS NULL AND NOT automatic;
GRANT INSERT ON fleet_upgrades TO quorate_system;

ALTER TABLE "fleet_upgrade_clusters"
  ADD COLUMN "announced" BOOLEAN NOT NULL DEFAULT false,
  ADD COLUMN "notice_until" TIMESTAMPTZ(6);
CREATE INDEX "fleet_upgrade_clusters_cluster_id_idx" ON "fleet_upgrade_clusters"("cluster_id");
GRANT INSERT, DELETE ON fleet_upgrade_clusters TO quorate_system;

CREATE TABLE "kubernetes_releases" (
    "tenant_id" UUID NOT NULL,
    "version" TEXT NOT NULL,
    "source" TEXT NOT NULL,
    "withdrawn" TEXT,

    CONSTRAINT "kubernetes_releases_pkey" PRIMARY KEY ("tenant_id","version")
);
ALTER TABLE kubernetes_releases ENABLE ROW LEVEL SECURITY;
ALTER TABLE kubernetes_releases FORCE ROW LEVEL SECURITY;
CREATE POLICY tenant_isolation ON kubernetes_releases TO quorate_app USING (tenant_id = app_tenant_id()) WITH CHECK (tenant_id = app_tenant_id());
CREATE POLICY system_access ON kubernetes_releases TO quorate_system USING (true) WITH CHECK (true);
GRANT SELECT, INSERT, UPDATE ON kubernetes_releases TO quorate_app;
GRANT SELECT, INSERT ON kubernetes_releases TO quorate_system;
SELECT journal_table('kubernetes_releases');
