-- Cancelling a restore changes the terms on which the cluster's machines are deprovisioned.
CREATE POLICY cluster_access ON machine_requests TO quorate_cluster
  USING (tenant_id = app_tenant_id() AND cluster_id = ANY ((SELECT app_clusters())::uuid[]));
CREATE POLICY cluster_access ON machine_request_sets TO quorate_cluster
  USING (tenant_id = app_tenant_id() AND cluster_id = ANY ((SELECT app_clusters())::uuid[]));
GRANT SELECT, UPDATE (only_if_stopped, keep_disk, next_attempt_at, updated_at) ON machine_requests TO quorate_cluster;
GRANT SELECT ON machine_request_sets TO quorate_cluster;
