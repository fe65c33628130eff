-- The API ends a drain at once when its provider is declared lost, and marks the clusters that are left as skipped.
-- Lock cost: a catalog change.
GRANT UPDATE (state, cause, message, ended_at) ON fleet_upgrade_clusters TO quorate_app;
