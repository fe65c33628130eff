-- A provider that an operator has declared lost, and the machines that clusters have abandoned there.
-- Lock cost: catalog changes, and an index that is empty at first.
ALTER TABLE "providers" ADD COLUMN "loss" JSONB;
ALTER TABLE "machine_requests" ADD COLUMN "abandoned_at" TIMESTAMPTZ(6);
ALTER TABLE "clusters" ADD COLUMN "abandoned" JSONB;
CREATE INDEX clusters_abandoned_nodes_idx ON clusters USING gin ((abandoned -> 'nodeIds')) WHERE abandoned IS NOT NULL;

-- No reconciler deletes an abandoned request, so its agent's last report does, or the deletion of its provider.
GRANT DELETE ON machine_requests TO quorate_app;
