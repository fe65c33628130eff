-- The reconciler works across tenants, and finds these rows by cluster alone.
CREATE INDEX "machine_sets_cluster_id_idx" ON "machine_sets"("cluster_id");
CREATE INDEX "machine_request_sets_cluster_id_idx" ON "machine_request_sets"("cluster_id");
CREATE INDEX "config_patches_cluster_id_idx" ON "config_patches"("cluster_id");
