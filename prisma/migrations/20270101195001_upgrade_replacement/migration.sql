-- The decision to upgrade a one-machine control plane by replacing its machine.
-- Lock cost: a catalog change.
ALTER TABLE "machines" ADD COLUMN "upgrade_replacement" JSONB;
