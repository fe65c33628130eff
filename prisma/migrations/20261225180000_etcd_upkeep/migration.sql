-- The progress of etcd maintenance. Lock cost: a catalog change.
ALTER TABLE "clusters" ADD COLUMN "etcd_upkeep" JSONB;
