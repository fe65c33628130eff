/** What the agent of a hidden provider for tenants' workers reports. */
import { newId } from '../../src/platform/ids';
import { Capacity } from '../../src/generated/proto/quorate/provider/v1/provider';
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
beforeAll(async () => {
  world = await createProviderFixture();
  provider = await world.provider(world.platformId);
  // The set belongs to a tenant, so the provider's transactions cannot see it.
  await world.sql('UPDATE machine_sets SET tenant_id = $1', [await world.tenant('tenant')]);
  agent = await world.join(provider);
});
afterAll(() => world.close());

test('an agent counts as isolating clusters only while its heartbeat says so', async () => {
  const beat = async (isolatesClusters?: true): Promise<unknown> => {
    await agent.call('heartbeat', { softwareVersion: '1', inFlight: 0, isolatesClusters });
    return (await world.sql('SELECT * FROM provider_agents'))[0]?.['isolates_clusters'];
  };
  expect([await beat(true), await beat()]).toEqual([true, false]);
});

test.each([
  ['0.5.0', {}, [false, true, expect.stringContaining('install the guard')]],
  ['0.6.0', { partlyIsolatesClusters: false }, [true, false, null]],
])(
  'a Proxmox agent of %s that claims isolation is stored as what it can verify',
  async (softwareVersion, more, stored) => {
    await agent.call('heartbeat', {
      softwareVersion,
      inFlight: 0,
      providerType: 'proxmox',
      isolatesClusters: true,
      ...more,
    });
    const [row] = await world.sql(
      'SELECT isolates_clusters, partly_isolates_clusters, problem FROM provider_agents',
    );
    expect(Object.values(row!)).toEqual(stored);
  },
);

test('a claim says whether its machine is for a repair', async () => {
  const requestId = await world.request(provider);
  await world.sql(`UPDATE machine_requests SET spec = spec || '{"isRepair": true}' WHERE id = $1`, [
    requestId,
  ]);
  const claims = [requestId, await world.request(provider)].map((id) =>
    agent.call('claimMachineRequest', { requestId: id }),
  );
  expect((await Promise.all(claims)).map(({ request }) => request?.isRepair)).toEqual([true, undefined]);
});

test('a patch of the hostname is accepted for a worker of an offered class, and refused for a managed machine', async () => {
  const report = async (offeredClass: string | null): Promise<unknown> => {
    const requestId = await world.request(provider, { offered_class: offeredClass });
    const fencingToken = await agent.claimToken(requestId);
    const patches = [{ name: 'name', contentYaml: 'machine: {network: {hostname: vm}}' }];
    await agent.call('reportProvisioned', {
      requestId,
      fencingToken,
      machine: machine(requestId, newId()),
      patches,
    });
    return (await world.requestRow(requestId))?.['phase'];
  };
  expect(await report('small')).toBe('Provisioned');
  await expect(report(null)).rejects.toThrow(/hostname/);
});

test.each([
  { isolatesClusters: true, sharedNetwork: false, isOffered: true },
  { isolatesClusters: false, sharedNetwork: true, isOffered: true },
  { isolatesClusters: false, sharedNetwork: false, isOffered: false },
  { isolatesClusters: 'partly', sharedNetwork: false, isOffered: true },
])(
  'an agent with isolation $isolatesClusters gets a machine of a class with shared network $sharedNetwork: $isOffered',
  async ({ isolatesClusters, sharedNetwork, isOffered }) => {
    const name = `class-${newId()}`;
    await world.sql(
      `INSERT INTO machine_classes (id, tenant_id, name, provider_id, shape, default_quota, shared_network)
       VALUES (gen_random_uuid(), $1, $2, $3, '{}', 1, $4)`,
      [world.platformId, name, provider.id, sharedNetwork],
    );
    const claim = {
      isolatesClusters: isolatesClusters === true,
      partlyIsolatesClusters: isolatesClusters === 'partly',
    };
    await agent.call('heartbeat', { softwareVersion: '1', inFlight: 0, ...claim });
    const requestId = await world.request(provider, { offered_class: name });
    const isListed = (await agent.offered()).includes(requestId);
    const isClaimed = await agent.claimToken(requestId).then(
      () => true,
      () => false,
    );
    expect([isListed, isClaimed]).toEqual([isOffered, isOffered]);
  },
);

describe("an agent's capacity", () => {
  const memory = { id: 'pve1', total: 64n, promised: 60n, available: 0n };
  const beat = (
    from: TestAgent,
    ...failureDomains: object[]
  ): Promise<{ capacityWarning?: string | undefined }> =>
    from.call('heartbeat', {
      softwareVersion: '1',
      inFlight: 0,
      ...(failureDomains.length > 0 && { capacity: Capacity.create({ failureDomains }) }),
    });
  const stored = async ({ agentId }: TestAgent): Promise<unknown> =>
    (
      await world.sql(`SELECT capacity -> 'domains' AS domains FROM provider_agents WHERE id = $1`, [agentId])
    )[0]?.['domains'];

  test('is kept over heartbeats without one, and a full provider is still offered work', async () => {
    await beat(agent, { name: 'pve1', memory });
    await beat(agent);
    expect(await stored(agent)).toEqual([
      { name: 'pve1', memory: { id: 'shared memory pve1', total: 64, promised: 60, available: 0 } },
    ]);
    const requestId = await world.request(provider);
    expect(await agent.offered()).toContain(requestId);
  });

  test.each([
    ['two domains of one name', [{ name: 'a' }, { name: 'a' }], 'capacity.failure_domains[1].name'],
    [
      'a negative amount',
      [{ name: 'a', memory: { ...memory, available: 2n ** 64n - 1n } }],
      '.memory.available',
    ],
    ['a line break in a name', [{ name: 'a\nb' }], 'capacity.failure_domains[0].name'],
  ])('with %s is ignored with a warning, and the heartbeat counts', async (_, domains, place) => {
    const fresh = await world.join(provider);
    expect((await beat(fresh, ...domains)).capacityWarning).toContain(place);
    expect(
      await world.sql(
        'SELECT capacity FROM provider_agents WHERE id = $1 AND last_heartbeat_at IS NOT NULL',
        [fresh.agentId],
      ),
    ).toEqual([{ capacity: null }]);
  });

  test("is not stored for a tenant's provider", async () => {
    const own = await world.join(await world.provider(await world.tenant('tenant')));
    await beat(own, { name: 'pve1', memory });
    expect(await stored(own)).toBeNull();
  });
});
