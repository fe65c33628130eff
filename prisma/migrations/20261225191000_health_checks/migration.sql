-- Results of the health checks that gate rollouts.
-- Lock cost: a nullable column.
ALTER TABLE "clusters" ADD COLUMN "health_checks" JSONB;
