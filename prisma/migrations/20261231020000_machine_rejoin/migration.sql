ALTER TABLE machine_requests
  ADD COLUMN can_rejoin boolean NOT NULL DEFAULT false,
  ADD COLUMN join_revision integer NOT NULL DEFAULT 0,
  ADD COLUMN lost_join_at timestamptz(6),
  ADD COLUMN rejoin_asked_at timestamptz(6);

ALTER TABLE machines ADD COLUMN install_failure jsonb;

ALTER TABLE machine_links ADD COLUMN join_revision integer NOT NULL DEFAULT 0;

-- Machines cause these writes, and repeat them for as long as they matter.
SELECT journal_table('machine_requests',
  '{updated_at,version,step,lease_holder,lease_expires_at,power_action,power_asked_at,power_state,power_state_at,lost_join_at}');
SELECT journal_table('machines', '{version,last_seen_at,missing_since,conflict_at,event_at,facts,facts_at,history,install_failure}');

ALTER TABLE clusters ADD COLUMN bootstrap_refused_at timestamptz(6);
