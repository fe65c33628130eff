import { DatabaseError, type ClientBase } from 'pg';
import { drillMode } from '../../platform/drill-mode';

const UNDEFINED_TABLE = '42P01';

/** Enters drill mode if the session's database is a recovery drill. Waits for a drill's restore that is in progress. */
export async function detectDrill(client: ClientBase): Promise<void> {
  try {
    if (!drillMode.isOn && (await client.query('SELECT FROM recovery_drill')).rowCount !== 0) {
      drillMode.enter();
    }
  } catch (error) {
    // An operator may back up the schema of an older release, which has no drills.
    if (!(error instanceof DatabaseError && error.code === UNDEFINED_TABLE)) {
      throw error;
    }
  }
}
