-- The type of infrastructure that an agent reports.
-- Lock cost: catalog changes.
ALTER TABLE "provider_agents" ADD COLUMN "provider_type" TEXT;
