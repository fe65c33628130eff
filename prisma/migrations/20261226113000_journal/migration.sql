-- The journal (docs/adr/0032): triggers note the key of each changed row, and a worker copies those rows to the backup
-- store. Lock cost: creating the triggers briefly blocks writes to each table.
CREATE TABLE "journal_outbox" (
    "id" BIGSERIAL NOT NULL,
    "table_name" TEXT NOT NULL,
    "key" JSONB NOT NULL,
    "changed_at" TIMESTAMPTZ(6) NOT NULL DEFAULT CURRENT_TIMESTAMP,

    CONSTRAINT "journal_outbox_pkey" PRIMARY KEY ("id")
);
CREATE INDEX journal_outbox_secrets_idx ON journal_outbox (key) WHERE table_name = 'secrets';

CREATE TABLE "journal_state" (
    "timeline" UUID NOT NULL,
    "last_number" BIGINT NOT NULL DEFAULT 0,

    CONSTRAINT "journal_state_pkey" PRIMARY KEY ("timeline")
);
INSERT INTO journal_state (timeline) VALUES (gen_random_uuid());
-- A sequence survives a rollback, so a failed upload that still arrives cannot overwrite a later record.
CREATE SEQUENCE journal_number_seq MINVALUE 0 START 0;
SELECT nextval('journal_number_seq');

GRANT SELECT, DELETE ON journal_outbox TO quorate_system;
GRANT SELECT, UPDATE ON journal_state TO quorate_system;
GRANT USAGE, SELECT ON SEQUENCE journal_number_seq TO quorate_system;

-- Arguments: the primary key's columns, and the ignored columns as {name: null}. It runs as the owner, so that requests
-- need no access to journal_outbox.
CREATE FUNCTION journal_change() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = public, pg_temp AS $$
DECLARE ignored jsonb := TG_ARGV[1];
BEGIN
  IF TG_OP = 'UPDATE' AND jsonb_populate_record(OLD, ignored) *= jsonb_populate_record(NEW, ignored) THEN
    RETURN NULL;
  END IF;
  INSERT INTO journal_outbox (table_name, key)
    SELECT DISTINCT TG_TABLE_NAME::text, (SELECT jsonb_object_agg(name, changed -> name) FROM unnest(TG_ARGV[0]::text[]) name)
    FROM unnest(ARRAY[to_jsonb(OLD), to_jsonb(NEW)]) changed WHERE changed IS NOT NULL;
  RETURN NULL;
END $$;

-- Call this for every new table, and again to change the ignored columns. An update of only those is not journaled.
CREATE FUNCTION journal_table(target regclass, ignored text[] DEFAULT '{}') RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format(
    'CREATE OR REPLACE TRIGGER journal AFTER INSERT OR UPDATE OR DELETE ON %s FOR EACH ROW EXECUTE FUNCTION journal_change(%L, %L)',
    target,
    ARRAY(SELECT attname FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey)
          WHERE indrelid = target AND indisprimary),
    (SELECT coalesce(jsonb_object_agg(name, NULL::text), '{}') FROM unnest(ignored) name));
END $$;
REVOKE EXECUTE ON FUNCTION journal_change, journal_table FROM PUBLIC;

-- Lock all tables first. Waiting for one while holding others could deadlock with running servers, so give way and retry.
DO $$
DECLARE
  tables text := (SELECT string_agg(oid::regclass::text, ',') FROM pg_class
                  WHERE relnamespace = current_schema()::regnamespace AND relforcerowsecurity);
  timeout text := current_setting('lock_timeout');
BEGIN
  FOR attempt IN 1..100 LOOP
    BEGIN
      SET LOCAL lock_timeout = '200ms';
      EXECUTE format('LOCK %s IN SHARE ROW EXCLUSIVE MODE', tables);
      EXIT;
    EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
      PERFORM pg_sleep(0.2);
    END;
  END LOOP;
  PERFORM set_config('lock_timeout', timeout, true);
END $$;

SELECT journal_table(name::regclass) FROM unnest(ARRAY[
  'tenants', 'tenant_quotas', 'role_bindings', 'support_sessions', 'support_consents', 'cluster_revisions', 'usage_periods',
  'machine_sets', 'machine_classes', 'provider_join_tokens', 'machine_request_sets', 'machine_join_tokens', 'machine_marks',
  'config_patches', 'secrets', 'audit_events', 'audit_heads', 'remediations', 'platform_freezes', 'fleet_upgrade_clusters',
  'version_policies', 'talos_releases', 'backup_buckets', 'backup_places']) name;

-- The ignored columns change often, and probes, heartbeats or the next reconcile write them again.
SELECT journal_table(name::regclass, ignored::text[]) FROM (VALUES
  ('api_tokens', '{last_used_at}'),
  ('clusters', '{updated_at,version,conditions,explain,stuck,stray_members,discovery,health_checks,etcd_upkeep,backup,gateway_port_tried_at}'),
  ('cluster_machines', '{updated_at,version,state,ready,message,conditions,talos_version,kubernetes_version}'),
  ('operations', '{updated_at,version,steps,message}'),
  ('providers', '{version,last_heartbeat_at}'),
  ('provider_agents', '{last_heartbeat_at}'),
  ('machine_requests', '{updated_at,version,step,lease_holder,lease_expires_at,power_action,power_asked_at,power_state,power_state_at}'),
  ('machines', '{version,last_seen_at,missing_since,conflict_at,event_at,facts,facts_at,history}'),
  ('machine_links', '{relay_address,endpoint,seen_at,kernel_log}'),
  ('fleet_upgrades', '{claimed_until}'),
  ('etcd_backups', '{verified_at,read_due_at}'),
  ('backup_schedules', '{due_at,reason,started_at,claimed_by,claimed_until,pending_id,failures,last_error,drill_due_at,drill_failures}')
) tables (name, ignored);
