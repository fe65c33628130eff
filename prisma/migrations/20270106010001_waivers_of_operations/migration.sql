-- The waiver of a backup belongs to an operation, and ends with it.
-- Lock cost: the new column needs no rewrite. clusters is locked while it is scanned once.
ALTER TABLE operations ADD COLUMN waives_backup BOOLEAN NOT NULL DEFAULT false;

-- A change that is running keeps its waiver.
ALTER TABLE clusters NO FORCE ROW LEVEL SECURITY;
ALTER TABLE operations NO FORCE ROW LEVEL SECURITY;
UPDATE operations o SET waives_backup = true FROM clusters c
WHERE c.unprotected_upgrade AND o.tenant_id = c.tenant_id AND o.cluster_id = c.id
  AND o.state IN ('Pending', 'Running') AND o.kind IN ('update', 'upgrade', 'upgrade-kubernetes');
UPDATE clusters c SET unprotected_upgrade = false
WHERE unprotected_upgrade AND NOT EXISTS (
  SELECT FROM operations o WHERE o.tenant_id = c.tenant_id AND o.cluster_id = c.id AND o.waives_backup);
ALTER TABLE operations FORCE ROW LEVEL SECURITY;
ALTER TABLE clusters FORCE ROW LEVEL SECURITY;
