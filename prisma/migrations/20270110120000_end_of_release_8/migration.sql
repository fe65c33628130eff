-- No server of release 0.8.0 runs beside this schema. Lock cost: three tables are locked while two are scanned once.
DROP FUNCTION usage_has_ended(timestamptz, jsonb);
DROP FUNCTION is_tenant_pause(jsonb);

ALTER TABLE clusters NO FORCE ROW LEVEL SECURITY;
ALTER TABLE backup_schedules NO FORCE ROW LEVEL SECURITY;
ALTER TABLE deleted_cluster_labels NO FORCE ROW LEVEL SECURITY;

-- Releases up to 0.8.0 kept a deleted cluster's labels only with its backups, which expire.
INSERT INTO deleted_cluster_labels (cluster_id, tenant_id, labels)
SELECT cluster_id, tenant_id, deleted_cluster #> '{spec,labels}' FROM backup_schedules
WHERE jsonb_typeof(deleted_cluster #> '{spec,labels}') = 'object'
ON CONFLICT DO NOTHING;

-- An upgrade of Quorate does not hold an expiry. Such a cluster has no notice yet, so it gets a whole one.
UPDATE clusters SET expiry = expiry - 'blocker' WHERE expiry ->> 'blocker' = 'ServersUpgrading';

ALTER TABLE clusters FORCE ROW LEVEL SECURITY;
ALTER TABLE backup_schedules FORCE ROW LEVEL SECURITY;
ALTER TABLE deleted_cluster_labels FORCE ROW LEVEL SECURITY;
