-- The latest attempt to approve kubelets' serving certificates. It only paces retries, so the journal omits it.
-- Lock cost: a catalog change.
ALTER TABLE "clusters" ADD COLUMN "serving_approval" JSONB;

SELECT journal_table('clusters',
  '{updated_at,version,conditions,explain,stuck,stray_members,discovery,health_checks,etcd_upkeep,backup,gateway_port_tried_at,verdict,running_versions,pool_nodes,serving_approval}');
