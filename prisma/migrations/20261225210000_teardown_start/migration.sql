-- When a deletion began to remove machines, which can be long after its request. Reset deadlines count from this time.
-- Lock cost: a catalog change.
ALTER TABLE "clusters" ADD COLUMN "teardown_started_at" TIMESTAMPTZ(6);
