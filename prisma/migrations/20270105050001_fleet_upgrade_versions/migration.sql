-- A fleet upgrade can be limited to patch releases, and remembers each cluster's earlier versions.
-- Lock cost: catalog changes.
ALTER TABLE "fleet_upgrades" ADD COLUMN "patch_only" BOOLEAN DEFAULT false;
ALTER TABLE "fleet_upgrade_clusters" ADD COLUMN "earlier_versions" JSONB;
