-- The state of a worker's removal. A removal without one is read from the request's and the machine's other columns.
-- Lock cost: a catalog change.
ALTER TABLE "machine_requests" ADD COLUMN "departure" JSONB;
