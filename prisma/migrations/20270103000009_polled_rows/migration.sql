-- Failed backups are looked for every few seconds. Lock cost: writes to the table wait while it is read once.
CREATE INDEX backup_schedules_failing_idx ON backup_schedules (cluster_id) WHERE failures > 0;

-- Without these, PostgreSQL expects nearly every cluster to have authorized networks, and ignores their index.
CREATE STATISTICS clusters_authorized_networks_stats ON (spec #> '{features,authorizedNetworks}') FROM clusters;
