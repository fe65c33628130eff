-- The unverified config change of a machine. Lock cost: one catalog change, no rewrite.
ALTER TABLE "machines" ADD COLUMN "config_change" JSONB;

-- Two of Talos's errors end with an excerpt of the config, which may hold secrets. Remove the excerpts that were stored.
-- Lock cost: one scan each of machines, events and operations.
CREATE FUNCTION without_excerpt(message text) RETURNS text LANGUAGE sql IMMUTABLE AS $$
  SELECT regexp_replace(message, '(applied in immediate mode|unknown keys found during decoding).+', '\1')
$$;

ALTER TABLE "machines" NO FORCE ROW LEVEL SECURITY;
ALTER TABLE "events" NO FORCE ROW LEVEL SECURITY;
ALTER TABLE "operations" NO FORCE ROW LEVEL SECURITY;

UPDATE "machines"
SET config_rejection = config_rejection || jsonb_build_object('message', without_excerpt(config_rejection ->> 'message'))
WHERE config_rejection ? 'message';

-- Event messages are unique, and two may differ only in their excerpts. The ID keeps them apart.
UPDATE "events" SET message = without_excerpt(message) || ' (details removed from event ' || id || ')'
WHERE message <> without_excerpt(message);

UPDATE "operations"
SET error = error || jsonb_build_object('message', without_excerpt(error ->> 'message'))
WHERE error ->> 'message' <> without_excerpt(error ->> 'message');

ALTER TABLE "machines" FORCE ROW LEVEL SECURITY;
ALTER TABLE "events" FORCE ROW LEVEL SECURITY;
ALTER TABLE "operations" FORCE ROW LEVEL SECURITY;

DROP FUNCTION without_excerpt;
