-- When a machine's first and latest reset calls were made. A reachable machine skips its wipe only if they keep failing.
-- Lock cost: a catalog change.
ALTER TABLE "machines" ADD COLUMN "reset_attempts" JSONB;
