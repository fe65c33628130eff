-- The patches that a machine set falls back to after a rollback. Lock cost: one catalog change, no rewrite.
ALTER TABLE "clusters" ADD COLUMN "good_patches" JSONB, ADD COLUMN "reverted_sets" JSONB;
