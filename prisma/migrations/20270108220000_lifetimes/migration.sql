-- Clusters that expire. The constraint also binds servers of 0.8.0, which do not know the columns.
-- Lock cost: catalog changes, and two scans of "clusters".
ALTER TABLE "clusters"
  ADD COLUMN "expires_at" TIMESTAMPTZ(6),
  ADD COLUMN "expiry" JSONB,
  ADD CONSTRAINT "clusters_protected_not_expiring" CHECK (NOT "deletion_protection" OR "expires_at" IS NULL);
CREATE INDEX clusters_expiring_idx ON clusters (expires_at) WHERE expires_at IS NOT NULL;

-- The end of a pause restarts the notice, also in a support session.
GRANT UPDATE (expiry) ON clusters TO quorate_support;

-- A worker writes "expiry" every minute, and a platform restore restarts the notice, so a change of it alone is not journalled.
SELECT journal_table('clusters',
  '{updated_at,version,conditions,explain,stuck,stray_members,discovery,health_checks,etcd_upkeep,backup,gateway_port_tried_at,verdict,running_versions,pool_nodes,serving_approval,change_report,expiry}');
