-- The capacity that an agent last reported. Lock cost: a catalog change.
ALTER TABLE "provider_agents" ADD COLUMN "capacity" JSONB;

SELECT journal_table('provider_agents', '{last_heartbeat_at,problem,capacity}');
