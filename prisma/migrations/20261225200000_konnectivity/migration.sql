-- Whether a cluster uses konnectivity when its template does not say. Existing clusters do not.
-- Lock cost: a catalog change.
ALTER TABLE "clusters" ADD COLUMN "konnectivity_default" BOOLEAN NOT NULL DEFAULT false;
