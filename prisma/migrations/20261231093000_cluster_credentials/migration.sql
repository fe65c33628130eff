-- What CA rotations and restores have done to a cluster's credentials.
-- Lock cost: a catalog change.
ALTER TABLE "clusters" ADD COLUMN "credentials" JSONB;
