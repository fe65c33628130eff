-- An operator's latest move of a managed control plane, and the aliases of a provider beyond its first.
-- Lock cost: catalog changes, and an index on the few open fleet upgrades.
ALTER TABLE "clusters" ADD COLUMN "move" JSONB;
ALTER TABLE "providers" ADD COLUMN "more_aliases" TEXT[] DEFAULT ARRAY[]::TEXT[];

-- A fleet rollout can drain a provider. Each provider can have one open drain, beside one open upgrade.
ALTER TABLE "fleet_upgrades" ADD COLUMN "drain" JSONB;
DROP INDEX fleet_upgrades_one_open_key;
CREATE UNIQUE INDEX fleet_upgrades_one_open_key ON fleet_upgrades (tenant_id, coalesce(drain ->> 'from', ''))
  WHERE ended_at IS NULL AND NOT automatic;
