-- A cluster whose upgrade is queued gets cheap probes, which postpone its next full check. Lock cost: metadata only.
ALTER TABLE reconcile_keys ADD COLUMN check_at timestamptz(6);
