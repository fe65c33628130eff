-- An agent whose firewall may let crafted frames pass still replaces the machines of offered classes.
-- Lock cost: a brief exclusive lock on provider_agents; the constant default rewrites no row.
ALTER TABLE "provider_agents" ADD COLUMN "partly_isolates_clusters" BOOLEAN NOT NULL DEFAULT false;
