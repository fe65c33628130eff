-- The failed installation or pull that a machine's kernel log shows.
-- Lock cost: a brief exclusive lock on machines; no row is rewritten.
ALTER TABLE machines ADD COLUMN install_failure jsonb;

-- A machine causes the writes of install_failure, and repeats them for as long as they matter.
SELECT journal_table('machines', '{version,last_seen_at,missing_since,conflict_at,event_at,facts,facts_at,history,install_failure}');
