-- A machine that was never installed can join again with a fresh secret.
-- Lock cost: a brief exclusive lock on machine_requests; the constant defaults rewrite no row.
ALTER TABLE machine_requests
  ADD COLUMN can_rejoin boolean NOT NULL DEFAULT false,
  ADD COLUMN join_revision integer NOT NULL DEFAULT 0,
  ADD COLUMN lost_join_at timestamptz(6),
  ADD COLUMN rejoin_asked_at timestamptz(6);

-- A machine causes the writes of lost_join_at, and repeats them for as long as they matter.
SELECT journal_table('machine_requests',
  '{updated_at,version,step,lease_holder,lease_expires_at,power_action,power_asked_at,power_state,power_state_at,lost_join_at}');
