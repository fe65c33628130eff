-- How a pool's workers leave: their pace, their order, and the pools that they wait for.
-- Lock cost: a catalog change.
ALTER TABLE "machine_sets" ADD COLUMN "turnover" JSONB;
