-- Lock cost: the new column needs no rewrite. clusters is locked while it is scanned once.

ALTER TABLE etcd_backups ADD COLUMN abandoned boolean NOT NULL DEFAULT false;

-- Existing rows met the stricter check, so they are not scanned.
ALTER TABLE etcd_backups DROP CONSTRAINT etcd_backups_reason_check,
  ADD CONSTRAINT etcd_backups_reason_check CHECK (reason IN ('schedule', 'request', 'upgrade', 'deletion', 'restore')) NOT VALID;

-- A managed cluster's spec says 1h both by default and by choice. Only its template text tells them apart.
ALTER TABLE clusters NO FORCE ROW LEVEL SECURITY;
UPDATE clusters SET spec = spec || '{"explicitBackupInterval": true}'
WHERE spec #>> '{controlPlane,source,kind}' = 'managed' AND spec #>> '{features,backupIntervalSeconds}' = '3600'
  AND regexp_replace(template_text, '(^|\s)#[^\n]*', '\1', 'g')
      ~ $$backupConfiguration["']?\s*:\s*(&\S+\s+)?(\*|\{?\s*["']?interval["']?\s*:\s*(&\S+\s+)?["']?[0-9*])$$;
ALTER TABLE clusters FORCE ROW LEVEL SECURITY;
