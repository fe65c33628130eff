/** A simulated machine can reboot between two polls, so a trigger records each reboot that the planner begins. */
import type { Client } from 'pg';

export interface Reboot {
  readonly hostname: string;
  /** How many machines of the cluster were then rebooting for an upgrade or a config, including this one. */
  readonly rebooting: number;
}

/** @returns a function that reads the cluster's reboots since this call, sorted by hostname. */
export async function recordReboots(sql: Client, clusterId: string): Promise<() => Promise<Reboot[]>> {
  const name = `reboots_${clusterId.replaceAll('-', '')}`;
  await sql.query(`
    CREATE TABLE ${name} (hostname text, rebooting int);
    CREATE FUNCTION ${name}() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
      INSERT INTO ${name}
      SELECT NEW.hostname, count(*) FROM machines WHERE cluster_id = NEW.cluster_id AND upgrade IS NOT NULL;
      RETURN NULL;
    END $$;
    CREATE TRIGGER ${name} AFTER UPDATE OF upgrade ON machines FOR EACH ROW
    WHEN (NEW.cluster_id = '${clusterId}' AND OLD.upgrade IS NULL AND NEW.upgrade IS NOT NULL)
    EXECUTE FUNCTION ${name}()`);
  return async () => (await sql.query<Reboot>(`SELECT * FROM ${name} ORDER BY hostname`)).rows;
}
