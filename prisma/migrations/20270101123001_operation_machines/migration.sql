-- The machine that a replacement's operation is for. An operation without one stands for all of its cluster's requests.
-- Lock cost: a catalog change.
ALTER TABLE "operations" ADD COLUMN "machine_id" UUID;
