/** Power operations and conditional deprovisioning, on the real gateway and PostgreSQL. */
import { POWER_REQUEST_TTL_MS } from '../../src/domain/providers/power';
import { REBUILD_ACTOR } from '../../src/domain/planner/observe/etcd/observe-restore';
import { PowerAction, PowerState } from '../../src/generated/proto/quorate/provider/v1/provider';
import { clientOf } from '../../src/database/prisma/prisma-tenant-unit-of-work';
import {
  openGate,
  requestDeprovision,
  syncDeprovisionTerms,
} from '../../src/database/statements/write-deprovision';
import {
  renewPowerCycle,
  withdrawPowerCycle,
} from '../../src/infrastructure/prisma/remediation/write-remediation';
import {
  createProviderFixture,
  type ProviderFixture,
  type TestAgent,
  type TestProvider,
} from '../support/provider-fixture';

const { POWER_STATE_ABSENT: ABSENT, POWER_STATE_RUNNING: RUNNING } = PowerState;

let world: ProviderFixture;
let provider: TestProvider;
let agent: TestAgent;
let second: TestAgent;
let requestId: string;
beforeAll(async () => {
  world = await createProviderFixture();
});
afterAll(() => world.close());
beforeEach(async () => {
  provider = await world.provider(await world.tenant('tenant'));
  agent = await world.join(provider);
  second = await world.join(provider);
  requestId = await world.request(provider, {
    phase: 'Provisioned',
    provider_machine_ref: 'vm',
    deprovision_requested_at: new Date(),
  });
});
afterEach(() => expect(world.faults.splice(0)).toEqual([]));

async function ask(action: string, agoMs = 0): Promise<Date> {
  const at = new Date(Date.now() - agoMs);
  await world.sql('UPDATE machine_requests SET power_action = $2, power_asked_at = $3 WHERE id = $1', [
    requestId,
    action,
    at,
  ]);
  return at;
}
const poll = async (by = agent, waitSeconds = 0) =>
  (await by.call('pollPowerOperations', { waitSeconds, maxOperations: 9 })).operations;
const report = (askedAt: Date, state: PowerState) =>
  agent.call('reportPowerState', { requestId, askedAt, state });
/** Resolves to whether the provider supports power operations afterwards. */
async function beat(by: TestAgent, supportsPower?: true): Promise<unknown> {
  await by.call('heartbeat', { softwareVersion: '1', inFlight: 0, supportsPower });
  return (await world.sql('SELECT * FROM providers WHERE id = $1', [provider.id]))[0]?.['supports_power'];
}

it('delivers an operation to exactly one of several waiting polls', async () => {
  const polls = [agent, second, agent, second].map((by) => poll(by, 2));
  const askedAt = await ask('cycle');
  expect([...(await Promise.all(polls)).flat(), ...(await poll())]).toMatchObject([
    { requestId, machineRef: 'vm', action: PowerAction.POWER_ACTION_CYCLE, askedAt },
  ]);
});

it('gives the agent only the remaining time, and never delivers an expired operation', async () => {
  await ask('on', 20_000);
  expect((await poll())[0]?.startWithinMs).toBeLessThanOrEqual(POWER_REQUEST_TTL_MS - 20_000);
  await ask('on', POWER_REQUEST_TTL_MS);
  expect(await poll()).toEqual([]);
});

it('delivers a power cycle only if it was just checked, and gives the agent at most ten seconds', async () => {
  await ask('cycle', 20_000);
  expect(await poll()).toEqual([]);
  await ask('cycle');
  expect((await poll())[0]?.startWithinMs).toBeLessThanOrEqual(10_000);
});

it('delivers a renewed power cycle once, and a withdrawn one never', async () => {
  const { tenantId, clusterId } = provider;
  const renew = () => world.work.run(tenantId, (tx) => renewPowerCycle(clientOf(tx), requestId, new Date()));
  const withdraw = () =>
    world.work.run(tenantId, (tx) =>
      withdrawPowerCycle(clientOf(tx), clusterId, { id: requestId, requestId }),
    );
  await ask('cycle', 20_000);
  await renew();
  expect(await poll()).toHaveLength(1);
  await renew();
  expect(await poll()).toEqual([]);
  await expect(withdraw()).rejects.toMatchObject({ kind: 'stale' });
  await ask('cycle');
  await withdraw();
  await renew();
  expect(await poll()).toEqual([]);
});

it('stores only the newest answer to an operation that was delivered', async () => {
  const older = await ask('status', 5_000);
  await poll();
  const newer = await ask('status');
  await report(newer, ABSENT);
  await poll();
  await report(newer, RUNNING);
  await report(older, ABSENT);
  await report(new Date(newer.getTime() + 1), ABSENT);
  expect(await world.requestRow(requestId)).toMatchObject({ power_state: 'running', power_state_at: newer });
  expect(
    await world.sql('SELECT 1 FROM outbox WHERE hint_key = $1', [`cluster:${provider.clusterId}`]),
  ).toHaveLength(1);
  expect(
    (await agent.refusal('reportPowerState', { requestId, askedAt: undefined, state: ABSENT })).words,
  ).toContain('asked_at');
});

it('tracks power support through mixed agents, a downgrade and a retirement', async () => {
  expect([await beat(second), await beat(agent, true), await beat(second), await beat(agent)]).toEqual([
    false,
    true,
    true,
    false,
  ]);
  await beat(agent, true);
  await world.sql(`UPDATE provider_agents SET last_heartbeat_at = $2, registered_at = $2 WHERE id = $1`, [
    agent.agentId,
    new Date(Date.now() - 25 * 3_600_000),
  ]);
  expect(await beat(second)).toBe(false);
});

describe('a control-plane machine that is fenced for a rebuild', () => {
  beforeEach(async () => {
    const { clusterId, tenantId } = provider;
    const restore = { by: REBUILD_ACTOR, at: new Date(), takenAt: new Date(), formerNodes: [] };
    await world.sql(`UPDATE machine_sets SET role = 'control-plane', replicas = 1 WHERE cluster_id = $1`, [
      clusterId,
    ]);
    await world.sql('UPDATE clusters SET restore = $2 WHERE id = $1', [clusterId, restore]);
    await world.work.run(tenantId, (tx) =>
      openGate(clientOf(tx), clusterId, requestId, 'MachineGone', new Date()),
    );
  });

  it('goes to an old agent only if the provider has no other', async () => {
    expect(await second.offered()).toEqual([requestId]);
    await beat(agent, true);
    expect(await second.offered()).toEqual([]);
    expect((await second.refusal('claimMachineRequest', { requestId })).code).toBe('NOTHING_TO_CLAIM');
    const { request } = await agent.call('claimMachineRequest', { requestId, supportsPower: true });
    expect(request).toMatchObject({ onlyIfStopped: true, keepDiskSeconds: 86_400 });
  });

  it.each([
    ['nobody has approved it', undefined, undefined],
    ['a person has just approved it', new Date(), true],
    ['the approval is a day old', new Date(Date.now() - 86_400_000), undefined],
  ])('has a confirmed identity only if it was just approved: %s', async (_when, approvedAt, expected) => {
    await world.work.run(provider.tenantId, (tx) =>
      requestDeprovision(clientOf(tx), provider.clusterId, requestId, new Date(), approvedAt),
    );
    const { request } = await agent.call('claimMachineRequest', { requestId });
    expect(request?.identityConfirmed).toBe(expected);
  });

  it.each([
    [
      'the restore begins',
      `clusters SET restore = restore || jsonb_build_object('begunAt', now()) WHERE id`,
      true,
    ],
    ['the restore ends', 'clusters SET restore = NULL WHERE id', true],
    ['the cluster is deleted', 'clusters SET delete_requested_at = now() WHERE id', false],
    [
      'the rebuild is cancelled',
      'machine_requests SET gate_reason = NULL, gate_opened_at = NULL, keep_disk = false WHERE cluster_id',
      false,
    ],
  ])('is deprovisioned without onlyIfStopped when %s', async (_when, change, keepDisk) => {
    await world.sql(`UPDATE ${change} = $1`, [provider.clusterId]);
    await world.work.run(provider.tenantId, (tx) => syncDeprovisionTerms(clientOf(tx), provider.clusterId));
    expect(await world.requestRow(requestId)).toMatchObject({ only_if_stopped: false, keep_disk: keepDisk });
  });
});
