-- When an expired backup first could not be deleted from its tenant's bucket.
ALTER TABLE etcd_backups ADD COLUMN delete_failed_at timestamptz(6);
