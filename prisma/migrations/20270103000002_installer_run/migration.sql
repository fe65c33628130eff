-- The latest run of a Talos installer that may have switched the machine's boot slots.
-- Lock cost: a catalog change.
ALTER TABLE "machines" ADD COLUMN "installer_run" JSONB;
