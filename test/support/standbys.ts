import type { Client } from 'pg';

/** Runs one statement, and returns all values of its rows. */
export const selectFrom = async (sql: Client, text: string, ...values: unknown[]): Promise<unknown[]> =>
  (await sql.query({ text, values, rowMode: 'array' })).rows.flat();

/** A template that fits a pool with the default versions. `more` is added to the Cluster document. */
export const fittingTemplate = (name: string, more = '', size = 'xs'): string =>
  `kind: Cluster\nname: ${name}\ntalos: { version: v1.14.9 }\nkubernetes: { version: v1.36.8 }\n${more}\n---\nkind: ControlPlane\nmanaged: { enabled: true, size: ${size} }\n`;
