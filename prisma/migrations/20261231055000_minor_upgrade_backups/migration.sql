-- Backups before a minor upgrade. Lock cost: a catalog change. Existing rows met the stricter check, so they are not scanned.
ALTER TABLE etcd_backups DROP CONSTRAINT etcd_backups_reason_check,
  ADD CONSTRAINT etcd_backups_reason_check
  CHECK (reason IN ('schedule', 'request', 'upgrade', 'minor-upgrade', 'deletion', 'restore')) NOT VALID;
