/** Reverts committed changes, so that each test or request meets the same rows. That is much quicker than a new database. */
import type { Client } from 'pg';

// Triggers fire in the order of their names, and this one must precede those that change other rows.
// The audit log is left alone, because it is also written in the background.
const INSTALL = `
  CREATE SCHEMA undo;
  CREATE TABLE undo.log (id serial PRIMARY KEY, relation regclass, before text, after text);
  CREATE FUNCTION undo.record() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
    INSERT INTO undo.log (relation, before, after) VALUES (TG_RELID, OLD::text, NEW::text);
    RETURN NULL;
  END $$;
  CREATE FUNCTION undo.revert(mark int) RETURNS void LANGUAGE plpgsql AS $$
  DECLARE change record;
  BEGIN
    FOR change IN WITH gone AS (DELETE FROM undo.log WHERE id > mark RETURNING *) SELECT * FROM gone ORDER BY id DESC LOOP
      SET LOCAL session_replication_role = replica;
      IF change.after IS NOT NULL THEN
        EXECUTE format('DELETE FROM %1$s t WHERE t::text = $1::%1$s::text', change.relation) USING change.after;
      END IF;
      IF change.before IS NOT NULL THEN
        EXECUTE format('INSERT INTO %1$s SELECT * FROM unnest(ARRAY[$1::%1$s])', change.relation) USING change.before;
      END IF;
    END LOOP;
  END $$;
  DO $$ DECLARE name text; BEGIN
    FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'public' AND tablename NOT LIKE 'audit%' LOOP
      EXECUTE format('CREATE TRIGGER _undo AFTER INSERT OR UPDATE OR DELETE ON %I FOR EACH ROW EXECUTE FUNCTION undo.record()', name);
    END LOOP;
  END $$`;

export async function installUndoLog(sql: Client): Promise<void> {
  await sql.query(INSTALL);
}

/** Returns a function that reverts all changes since this call. It can be called again and again. */
export async function checkpoint(sql: Client): Promise<() => Promise<unknown>> {
  const { rows } = await sql.query<{ mark: number }>('SELECT coalesce(max(id), 0) AS mark FROM undo.log');
  return () => sql.query('SELECT undo.revert($1)', [rows[0]?.mark]);
}
