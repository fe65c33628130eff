-- Who last wrote a cluster's template, and which fields they changed.
-- Lock cost: catalog changes.
ALTER TABLE "clusters" ADD COLUMN "writers" JSONB;
