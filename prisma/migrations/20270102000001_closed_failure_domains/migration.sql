-- The failure domains that an operator has closed to new machines, and whether an agent obeys that.
-- Lock cost: a catalog change.
ALTER TABLE "providers" ADD COLUMN "closed_domains" JSONB;
ALTER TABLE "provider_agents" ADD COLUMN "supports_closed_domains" BOOLEAN NOT NULL DEFAULT false;
