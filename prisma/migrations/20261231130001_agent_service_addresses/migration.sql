-- Lock cost: a catalog change.
ALTER TABLE "provider_agents" ADD COLUMN "supports_service_addresses" BOOLEAN NOT NULL DEFAULT false;
