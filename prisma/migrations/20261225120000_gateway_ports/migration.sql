-- A gateway port for each cluster, and its service-account issuer. The reconciler fills them in.
-- Lock cost: catalog changes, and one scan of clusters for the index.
ALTER TABLE "clusters"
  ADD COLUMN "gateway_port" INTEGER,
  ADD COLUMN "gateway_port_tried_at" TIMESTAMPTZ(6),
  ADD COLUMN "issuer" TEXT;

CREATE UNIQUE INDEX "clusters_gateway_port_key" ON "clusters"("gateway_port");
