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

test('it calls no healthy control plane down and restarts none, and reports those that lose power or hang', async () => {
  await Promise.all([sync('one', 'xs'), sync('two', 'm'), sync('dark', 'xs'), sync('hung', 'xs')]);
  await until('all are healthy', READY_MS, async () => (await blamed()).length === 0);
  const pid = installation.pidOf('server')!;

  const falseAlarms = new Set<string>();
  for (let round = 0; round < STARVED_ROUNDS; round += 1) {
    const [, , names] = await Promise.all([starve(pid), makeAllDue(), blamed()]);
    names.forEach((name) => falseAlarms.add(name));
  }
  expect([...falseAlarms]).toEqual([]);

  const { machines } = (await installation.simulator('GET', '/machines')) as { machines: CloudMachine[] };
  for (const [name, kind] of Object.entries({ dark: 'die', hung: 'hang' })) {
    const machine = machines.find(({ hostname }) => hostname.startsWith(`${name}-`))!;
    await installation.simulator('PUT', '/faults', { machine: machine.ref, kind });
  }
  const down = `SELECT name FROM clusters WHERE verdict ->> 'status' <> 'available' ORDER BY name`;
  let reported: object[] = [];
  for (let round = 0; round < 3 * STARVED_ROUNDS && reported.length < 2; round += 1) {
    [, reported] = await Promise.all([starve(pid), installation.sql(down)]);
  }
  expect([reported, await blamed()]).toEqual([
    [{ name: 'dark' }, { name: 'hung' }],
    ['dark', 'hung'],
  ]);
  const repairs = `SELECT target FROM step_journal WHERE type = 'RepairMachine' AND target ~ '^(one|two)-'`;
  expect(await installation.sql(repairs)).toEqual([]);
});
