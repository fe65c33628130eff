/** A server that is suspended for 1.5 of every 1.6 seconds blames no machine for its own slowness. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Installation, READY_MS, until, type CloudMachine } from './support/installation';
import { installation, startSites, sync } from './support/sites-fixture';

jest.setTimeout(4 * READY_MS);

startSites(() => Installation.start());

const SUSPENDED_MS = 1_500;
const RUNNING_MS = 100;
/** The installation confirms an outage after 5 seconds. */
const STARVED_ROUNDS = 75;

/** Starves the server for one period. */
async function starve(pid: number): Promise<void> {
  process.kill(pid, 'SIGSTOP');
  await sleep(SUSPENDED_MS).finally(() => process.kill(pid, 'SIGCONT'));
  await sleep(RUNNING_MS);
}

/** A full probe makes more calls than an idle check, so it is more likely to time out. */
const makeAllDue = (): Promise<unknown> =>
  installation.sql(`
    UPDATE reconcile_keys SET due_at = least(due_at, now())
    WHERE key IN (SELECT key FROM reconcile_keys WHERE owner IS NULL FOR UPDATE SKIP LOCKED)`);

/** The clusters that are not called available, or have a machine with a failed probe. */
async function blamed(): Promise<string[]> {
  const rows = await installation.sql<{ name: string }>(`
    SELECT name FROM clusters c
    WHERE verdict ->> 'status' <> 'available'
       OR EXISTS (SELECT FROM machines m WHERE m.cluster_id = c.id AND m.history ? 'outages')
    ORDER BY name`);
  return rows.map(({ name }) => name);
}

test('it calls no healthy control plane down and restarts none, and reports one that loses power', async () => {
  await Promise.all([sync('one', 'xs'), sync('two', 'm'), sync('three', 'm'), sync('dark', 'xs')]);
  await until('all are healthy', READY_MS, async () => (await blamed()).length === 0);
  const pid = installation.pidOf('server')!;

  const falseAlarms = new Set<string>();
  for (let round = 0; round < STARVED_ROUNDS; round += 1) {
    const [, , names] = await Promise.all([starve(pid), makeAllDue(), blamed()]);
    names.forEach((name) => falseAlarms.add(name));
  }
  expect([...falseAlarms]).toEqual([]);

  const { machines } = (await installation.simulator('GET', '/machines')) as { machines: CloudMachine[] };
  const dark = machines.find(({ hostname }) => hostname.startsWith('dark-'))!;
  await installation.simulator('PUT', '/faults', { machine: dark.ref, kind: 'die' });
  const reported = `SELECT FROM clusters WHERE name = 'dark' AND verdict ->> 'status' <> 'available'`;
  let isReported = false;
  for (let round = 0; round < 2 * STARVED_ROUNDS && !isReported; round += 1) {
    const [, rows] = await Promise.all([starve(pid), installation.sql(reported)]);
    isReported = rows.length > 0;
  }
  expect([isReported, await blamed()]).toEqual([true, ['dark']]);
  const repairs = `SELECT target FROM step_journal WHERE type = 'RepairMachine' AND target NOT LIKE 'dark-%'`;
  expect(await installation.sql(repairs)).toEqual([]);
});
