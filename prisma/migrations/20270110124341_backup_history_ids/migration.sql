-- Lets a restore that returns to an abandoned history find the older backups that belong to it.
ALTER TABLE "etcd_backups" ADD COLUMN "history_ids" JSONB;
