-- The evidence of the releases, resizes and moves that have failed on a control plane.
-- Lock cost: a catalog change.
ALTER TABLE "clusters" ADD COLUMN "failed_changes" JSONB;
