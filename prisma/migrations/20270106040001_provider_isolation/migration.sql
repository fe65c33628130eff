-- How strictly a provider's agents keep tenants apart. Null leaves the choice to its owner, and is permissive until then.
-- Lock cost: the new column needs no rewrite. Both tables are small.
ALTER TABLE providers ADD COLUMN isolation TEXT;

-- The strict rules cannot cut off a machine of a provider that has never had an agent to which they apply.
ALTER TABLE providers NO FORCE ROW LEVEL SECURITY;
ALTER TABLE provider_agents NO FORCE ROW LEVEL SECURITY;
UPDATE providers p SET isolation = 'strict' WHERE NOT EXISTS (
  SELECT FROM provider_agents a
  WHERE a.provider_id = p.id AND (a.provider_type IS NULL OR a.provider_type IN ('proxmox', 'kubevirt')));
ALTER TABLE provider_agents FORCE ROW LEVEL SECURITY;
ALTER TABLE providers FORCE ROW LEVEL SECURITY;
