ALTER TABLE "clusters" ADD COLUMN "change_report" JSONB;

-- The next reconcile writes the report again, so a change of it alone is not journalled.
SELECT journal_table('clusters',
  '{updated_at,version,conditions,explain,stuck,stray_members,discovery,health_checks,etcd_upkeep,backup,gateway_port_tried_at,verdict,running_versions,pool_nodes,serving_approval,change_report}');
