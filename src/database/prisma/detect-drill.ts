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
    // A server may start before the migrations have created `recovery_drill`.
    if (!(error instanceof DatabaseError && error.code === UNDEFINED_TABLE)) {
      throw error;
    }
  }
}
