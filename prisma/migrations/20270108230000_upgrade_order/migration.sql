ALTER TABLE "fleet_upgrade_clusters" ADD COLUMN "order_wait" JSONB;
