-- Whether an agent can give a machine a data disk.
-- Lock cost: a catalog change.
ALTER TABLE "provider_agents" ADD COLUMN "supports_data_disks" BOOLEAN NOT NULL DEFAULT false;
