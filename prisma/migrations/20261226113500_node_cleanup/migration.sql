-- Deletions and uncordons of Nodes that the Kubernetes API refused, and that are tried again.
-- Lock cost: a catalog change.
ALTER TABLE "clusters" ADD COLUMN "node_cleanup" JSONB;
