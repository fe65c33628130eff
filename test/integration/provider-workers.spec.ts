/** What the agent of a hidden provider for tenants' workers reports. */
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
