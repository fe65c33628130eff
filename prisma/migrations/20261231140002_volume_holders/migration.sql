-- The machines of an autoscaled pool that the autoscaler must keep, because they hold claimed local volumes.
-- Lock cost: a catalog change.
ALTER TABLE "machine_sets" ADD COLUMN "volume_holders" JSONB;
