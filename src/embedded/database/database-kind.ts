import { DatabaseError } from 'pg';
import { withClient } from './migrate';

/** The SQLSTATEs invalid_catalog_name and undefined_table. */
const MISSING: readonly string[] = ['3D000', '42P01'];

const hasRows = (url: string, table: string): Promise<boolean> =>
  withClient(url, (client) => client.query(`SELECT FROM ${table} LIMIT 1`)).then(
    ({ rowCount }) => rowCount === 1,
    (error: unknown) => {
      if (error instanceof DatabaseError && MISSING.includes(error.code ?? '')) {
        return false;
      }
      throw error;
    },
  );

export const isDrill = (url: string): Promise<boolean> => hasRows(url, 'recovery_drill');

export const isSeeded = (url: string): Promise<boolean> => hasRows(url, 'tenants');
