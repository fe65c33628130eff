-- The worker now opens and ends usage periods by the rules in src/domain/usage. Release 0.8.0 records no usage after this,
-- and the first newer worker makes up for that. is_tenant_pause and usage_has_ended stay, because the usage report of
-- 0.8.0 calls them. Lock cost: catalog changes, and one scan of worker_usage_periods for an index.
CREATE INDEX worker_usage_periods_open_idx ON worker_usage_periods (cluster_id) WHERE ended_at IS NULL;

DROP TRIGGER clusters_usage_update ON clusters;
DROP TRIGGER clusters_usage_delete ON clusters;
DROP TRIGGER worker_usage_insert ON cluster_machines;
DROP TRIGGER worker_usage_update ON cluster_machines;
DROP TRIGGER worker_usage_delete ON cluster_machines;

DROP FUNCTION record_usage, record_worker_usage, usage_tier, has_its_size, size_of_largest_machine,
  has_left_uncounted_size, has_only_wanted_machines;

DROP POLICY usage_record ON machine_sets;
DROP POLICY usage_record ON machine_request_sets;
DROP POLICY usage_record ON machine_requests;
DROP POLICY usage_record ON usage_periods;
DROP POLICY standby_claim ON usage_periods;
