-- Workers compare the database with its journal whenever it may have gone back in time (docs/adr/0044).
-- Lock cost: a catalog change.
CREATE TABLE "journal_check" (
    "id" BOOLEAN NOT NULL DEFAULT true,
    "incarnation" TEXT,
    "failing_since" TIMESTAMPTZ(6),
    "loss" JSONB,

    CONSTRAINT "journal_check_pkey" PRIMARY KEY ("id")
);
INSERT INTO journal_check DEFAULT VALUES;
GRANT SELECT, UPDATE ON journal_check TO quorate_system;

-- Changes with a restart, a promotion, a switch to another server, and a restore from a copy or a dump.
CREATE FUNCTION database_incarnation() RETURNS text LANGUAGE sql STABLE AS $$
  SELECT concat_ws('/', extract(epoch FROM pg_postmaster_start_time()), pg_is_in_recovery(),
                   (SELECT oid FROM pg_database WHERE datname = current_database()), 'journal_check'::regclass::oid)
$$;
-- Null unless the incarnation has changed since a worker's last check. An installation without a journal has no checks.
CREATE VIEW unchecked_database AS
  SELECT (SELECT database_incarnation() FROM journal_check WHERE incarnation <> database_incarnation()) AS incarnation;
GRANT SELECT ON unchecked_database TO quorate_system;

-- If both timelines have replaced a token's secret, the later one counts.
ALTER TABLE "api_tokens" ADD COLUMN "rotated_at" TIMESTAMPTZ(6);

-- A worker that finds a loss ends all leases and sessions, and repeats the lost revocations.
GRANT UPDATE ON SEQUENCE journal_number_seq, outbox_published_seq TO quorate_system;
GRANT DELETE ON browser_sessions, backup_downloads, role_bindings, webhooks TO quorate_system;
GRANT UPDATE (revoked_at) ON invitations TO quorate_system;
GRANT UPDATE (ended_at, ended_by) ON support_sessions TO quorate_system;
GRANT INSERT, UPDATE ON support_consents TO quorate_system;
GRANT UPDATE (fencing_token, lease_holder, secret_revision) ON provider_states TO quorate_system;
