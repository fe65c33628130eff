import { Client } from 'pg';
import { PgChangeSignal } from '../../src/infrastructure/prisma/events/pg-change-signal';
import { createTestDatabase, type TestDatabase } from '../support/database';
import { eventually } from '../support/reconcile-fixture';

let database: TestDatabase;
let relay: Client;
beforeAll(async () => {
  database = await createTestDatabase();
  relay = new Client(database.systemUrl);
  await relay.connect();
});
afterAll(async () => {
  await relay.end();
  await database.drop();
});

test('a notification wakes the watches of the named tenants, or all if it names none', async () => {
  const signal = new PgChangeSignal(database.appUrl);
  const woken: string[] = [];
  await signal.start();
  ['acme', 'globex'].forEach((tenant) => signal.subscribe(tenant, () => woken.push(tenant)));
  for (const payload of ['acme', 'initech,globex', '']) {
    await relay.query(`SELECT pg_notify('quorate_changes', $1)`, [payload]);
  }
  await eventually('all three are heard', () => woken.length >= 4);
  expect(woken).toEqual(['acme', 'globex', 'acme', 'globex']);
  await signal.stop();
});
