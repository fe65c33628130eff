-- The statement that postpones idle clusters also notes when their probe passed. Lock cost: metadata only.
ALTER TABLE reconcile_keys ADD COLUMN probed_at timestamptz(6);
