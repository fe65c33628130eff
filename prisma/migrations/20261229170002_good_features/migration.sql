-- The features that went with the last good patches, so that a failed change of features is reverted too.
-- Lock cost: a catalog change.
ALTER TABLE "clusters" ADD COLUMN "good_features" JSONB;
