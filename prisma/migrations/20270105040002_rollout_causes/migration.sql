-- Why a cluster of a rollout has its state, which earlier releases read from its message.
-- Lock cost: a catalog change.
ALTER TABLE "fleet_upgrade_clusters" ADD COLUMN "cause" TEXT;
