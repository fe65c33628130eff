/** Inventories that are partly invalid, slow, or concurrent with other writers. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Machine } from '../../src/generated/proto/quorate/provider/v1/provider';
import { clientOf } from '../../src/database/prisma/prisma-tenant-unit-of-work';
import { adoptMachine } from '../../src/infrastructure/prisma/providers/adopt-machine';
import { newId } from '../../src/platform/ids';
import {
  createProviderFixture,
  machine,
  type ProviderFixture,
  type TestAgent,
  type TestProvider,
} from '../support/provider-fixture';

let world: ProviderFixture;
let provider: TestProvider;
let agent: TestAgent;
let known: Machine;
beforeAll(async () => {
  world = await createProviderFixture();
});
afterAll(() => world.close());
beforeEach(async () => {
  provider = await world.provider(await world.tenant('tenant'));
  agent = await world.join(provider);
  known = machine('vm-1', newId());
  await report([known]);
});
afterEach(() => expect(world.faults.splice(0)).toEqual([]));

const report = (machines: Machine[], ageMs?: number) => agent.call('reportInventory', { machines, ageMs });
const passMinutes = (minutes: number) =>
  world.sql(
    `UPDATE machines SET first_seen_at = first_seen_at - $2::interval, last_seen_at = last_seen_at - $2::interval,
       missing_since = missing_since - $2::interval WHERE provider_id = $1`,
    [provider.id, `${minutes} minutes`],
  );

it.each<[string, Partial<Machine>, string[]]>([
  ['no address', { addresses: [] }, []],
  ['a malformed address', { addresses: ['10.0.0'] }, ['machines[0].addresses']],
  ['a malformed UUID', { machineId: '' }, ['machines[0].machine_id']],
  ['an address outside the allowed networks', { addresses: ['192.0.2.1'] }, ['MACHINE_ADDRESS_REFUSED']],
])('keeps a machine that is listed with %s, and records the others', async (_what, change, expected) => {
  await passMinutes(60);
  const { warnings } = await report([{ ...known, ...change }, machine('vm-2', newId())]);
  expect(warnings).toEqual(expected.map((text): unknown => expect.stringContaining(text)));
  const present = { talos_endpoint: '10.0.0.7:50000', missing_since: null, gone_at: null };
  expect(await world.machines(provider)).toMatchObject([present, present]);
});

it.each([
  ['reports their age', 5 * 60_000],
  ['is too old to report their age', undefined],
])('ignores listings that began before a machine existed, from an agent that %s', async (_what, ageMs) => {
  const omitTwice = async (minutesApart: number): Promise<unknown> => {
    for (let n = 0; n < 2; n += 1) {
      await passMinutes(minutesApart);
      await report([], ageMs);
    }
    return (await world.machines(provider))[0]?.gone_at;
  };
  expect(await omitTwice(1)).toBeNull();
  expect(await omitTwice(10)).toBeInstanceOf(Date);
});

it('does not deadlock with a transaction that writes machines in another order', async () => {
  const machines = [known, machine('vm-2', newId())];
  await report(machines);
  const [low = '', high = ''] = machines.map(({ machineId }) => machineId).sort();
  let inventory: Promise<unknown> | undefined;
  await world.work.run(provider.tenantId, async (tx) => {
    const write = (id: string) => clientOf(tx).machine.updateMany({ where: { id }, data: { hostname: id } });
    await write(high);
    inventory = report(machines).catch((error: unknown) => error);
    await Promise.race([inventory, pause(500)]);
    await write(low);
  });
  expect(await inventory).toEqual({ warnings: [], installedMachineRefs: [] });
});

describe('a machine that is adopted after a platform restore', () => {
  async function adopt(requestId: string): Promise<string | null | undefined> {
    const reference = `vm-${newId()}`;
    const id = newId();
    await world.request(provider);
    await report([known, machine(reference, id, { requestId })]);
    const { tenantId, clusterId, id: providerId } = provider;
    const found = { id, tenantId, providerId, reference, talosEndpoint: '', kubernetesEndpoint: '' };
    await world.sql(`UPDATE machine_sets SET role = 'control-plane' WHERE cluster_id = $1`, [clusterId]);
    await adoptMachine(
      world.system,
      clusterId,
      { ...found, role: 'control-plane' },
      { contact: 'configured' },
    );
    return (await world.machines(provider)).find((one) => one.id === id)?.request_id;
  }

  it('keeps the request ID by which its provider knows it', async () => {
    const requestId = newId();
    expect(await adopt(requestId)).toBe(requestId);
  });

  it('completes its request if the backup has that as pending', async () => {
    const requestId = await world.request(provider);
    expect(await adopt(requestId)).toBe(requestId);
    expect(await world.requestRow(requestId)).toMatchObject({ phase: 'Provisioned' });
  });

  it("gets a new request ID if its provider names none, or another tenant's", async () => {
    const foreign = await world.request(await world.provider(await world.tenant('tenant')));
    for (const requestId of ['', foreign]) {
      const given = await adopt(requestId);
      expect([typeof given, given === requestId]).toEqual(['string', false]);
    }
    expect(await world.requestRow(foreign)).toMatchObject({ phase: 'Pending' });
  });
});
