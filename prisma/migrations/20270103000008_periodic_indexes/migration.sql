-- Periodic work finds the few rows that concern it, without reading the fleet's JSON.
-- Lock cost: writes to each table wait while it is read once.
CREATE INDEX machines_failing_idx ON machines (request_id) WHERE request_id IS NOT NULL
  AND ((history -> 'outages') ?| '{talos,machine}' OR missing_since IS NOT NULL OR gone_at IS NOT NULL);
CREATE INDEX clusters_following_idx ON clusters (id) WHERE spec ? 'follows';
