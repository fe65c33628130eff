-- The built-in discovery service. Existing clusters keep the service that they use.
-- Lock cost: a column with a constant default.
ALTER TABLE "clusters" ADD COLUMN "embedded_discovery" BOOLEAN NOT NULL DEFAULT false;

CREATE TABLE "discovery_affiliates" (
    "cluster_key" TEXT NOT NULL,
    "id" TEXT NOT NULL,
    "data" BYTEA NOT NULL,
    "endpoints" JSONB NOT NULL,
    "expires_at" TIMESTAMPTZ(6) NOT NULL,

    CONSTRAINT "discovery_affiliates_pkey" PRIMARY KEY ("cluster_key", "id")
);
GRANT SELECT, INSERT, UPDATE, DELETE ON discovery_affiliates TO quorate_system;
