import { Client } from 'pg';

/** Counts the SQL statements that this process sends during `work`, including BEGIN and COMMIT. */
export async function countStatements(work: () => Promise<unknown>): Promise<number> {
  const sent = jest.spyOn(Client.prototype, 'query');
  try {
    await work();
    return sent.mock.calls.length;
  } finally {
    sent.mockRestore();
  }
}
