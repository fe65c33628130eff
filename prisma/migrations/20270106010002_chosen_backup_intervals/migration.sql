-- A control plane on a tenant's machines is now backed up hourly by default, so its spec must say whether the template
-- names 1h or 0. No interval changes. Lock cost: clusters is locked while it is scanned once.
ALTER TABLE clusters NO FORCE ROW LEVEL SECURITY;
UPDATE clusters SET spec = spec || '{"explicitBackupInterval": true}'
WHERE spec #>> '{controlPlane,source,kind}' <> 'managed'
  AND (spec #>> '{features,backupIntervalSeconds}' = '3600'
       OR (spec #>> '{features,backupIntervalSeconds}' = '0'
           AND regexp_replace(template_text, '(^|\s)#[^\n]*', '\1', 'g')
               ~ $$backupConfiguration["']?\s*:\s*(&\S+\s+)?(\*|\{?\s*["']?interval["']?\s*:\s*(&\S+\s+)?["']?[0*])$$));
ALTER TABLE clusters FORCE ROW LEVEL SECURITY;
