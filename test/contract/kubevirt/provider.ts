import { randomUUID } from 'node:crypto';
import { until } from '../../support/simulated-cloud';
import { ROOT, run, type HostCluster } from '../helm/host-cluster';
import { INSTANCES, MACHINES, NAMESPACE, VOLUMES } from './controllers';
import { BUDGETS, describePlacement } from './placement';
import { ProviderFixture, signal, work } from './provider-fixture';
import { publishedSchemas } from './published-schema';

const POLICIES = `/apis/networking.k8s.io/v1/namespaces/${NAMESPACE}/networkpolicies`;
const SECRETS = `/api/v1/namespaces/${NAMESPACE}/secrets`;
const SAME_CLUSTER = { matchLabels: { 'quorate.dev/cluster': 'orders' } };
const join = { kernelArgs: [], configDocuments: 'join-secret' };
const targetOf = (requestId: string) => ({ requestId, machineRef: `kubevirt/machines/talos-${requestId}` });

export function describeProvider(cluster: HostCluster): void {
  const fixture = new ProviderFixture(cluster);
  beforeAll(() => fixture.install());

  it('does not report a machine as absent when KubeVirt is missing', async () => {
    await expect(fixture.provider().powerControl.state(targetOf('a'), signal)).rejects.toThrow(
      'KubeVirt and CDI are installed',
    );
  });

  describe('with controllers', () => {
    beforeAll(() => fixture.startKubeVirt());
    afterAll(() => fixture.controllers.stop());
    afterEach(async () => {
      Object.assign(fixture.controllers, { obstacle: undefined, keepsAddresses: true, isHostLost: false });
      const provider = fixture.provider();
      for (const { requestId } of await provider.list(signal)) {
        await provider.deprovision(work(requestId));
      }
      for (const collection of [MACHINES, INSTANCES, VOLUMES, POLICIES, SECRETS, BUDGETS]) {
        expect(await cluster.items(collection)).toEqual([]);
      }
    });
    describeObjects(fixture);
    describePlacement(fixture);
    describePower(fixture);
    describeFailures(fixture);

    it('passes quorate-provider-check', async () => {
      // The check supplies the connection to its own server.
      const own = Object.entries(fixture.env).filter(([name]) => /^(KUBE|AGENT_PROVIDER)/.test(name));
      const env = { ...Object.fromEntries(own), PATH: process.env['PATH'] };
      const args = [
        '--site=kubevirt',
        '--lease-seconds=6',
        '--certificate-seconds=15',
        '--',
        ...fixture.command,
      ];
      const { stdout } = await run('node', ['bin/quorate-provider-check.mjs', ...args], {
        env,
        cwd: ROOT,
      }).catch((error: unknown) => {
        throw new Error((error as { stdout: string }).stdout, { cause: error });
      });
      expect(stdout).toContain('POWER_STATE_ABSENT');
      expect(stdout).toContain('IMAGE_UNAVAILABLE');
    }, 400_000);
  });
}

function describeObjects(fixture: ProviderFixture): void {
  const { cluster } = fixture;

  it('spreads a cluster over hosts and zones, and isolates it', async () => {
    const id = randomUUID();
    const machine = await fixture
      .provider({ zones: ['a', 'b', 'c'] })
      .provision(work(id, { peerFailureDomains: ['a', 'c'] }));
    expect(machine).toMatchObject({ ...targetOf(id), failureDomain: 'b' });
    expect(await fixture.provider().list(signal)).toEqual([machine]);
    const term = { topologyKey: 'kubernetes.io/hostname', labelSelector: SAME_CLUSTER };
    expect(await cluster.get(`${MACHINES}/talos-${id}`, 'spec.template')).toMatchObject({
      metadata: { labels: { ...SAME_CLUSTER.matchLabels, 'quorate.dev/request': id } },
      spec: {
        nodeSelector: { 'topology.kubernetes.io/zone': 'b' },
        affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
      },
    });
    const quorate = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'default' } } };
    expect(await cluster.get(`${POLICIES}/talos-${id}`, 'spec')).toMatchObject({
      podSelector: { matchLabels: { 'quorate.dev/request': id } },
      policyTypes: ['Ingress', 'Egress'],
      ingress: [{ from: [{ podSelector: SAME_CLUSTER }, quorate] }],
    });
  });

  it('puts three machines that are requested at once, with equal ordinals, into three zones', async () => {
    const provider = fixture.provider({ zones: ['a', 'b', 'c'] });
    const machines = await Promise.all([work(), work(), work()].map((one) => provider.provision(one)));
    expect(machines.map(({ failureDomain }) => failureDomain).sort()).toEqual(['a', 'b', 'c']);
  });

  it('gives a guest the configured resolver, and lets it reach that one on the DNS port', async () => {
    const id = randomUUID();
    await fixture.provider({ nameservers: ['10.0.0.2'] }).provision(work(id));
    expect(await cluster.get(`${MACHINES}/talos-${id}`, 'spec.template.spec')).toMatchObject({
      dnsPolicy: 'None',
      dnsConfig: { nameservers: ['10.0.0.2'] },
    });
    expect(await cluster.get(`${POLICIES}/talos-${id}`, 'spec.egress')).toContainEqual({
      to: [{ ipBlock: { cidr: '10.0.0.2/32' } }],
      ports: expect.arrayContaining([{ port: 53, protocol: 'UDP' }]),
    });
  });

  it('keeps the join configuration of a linked machine in a Secret', async () => {
    const id = randomUUID();
    await expect(fixture.provider({ link: true }).provision(work(id))).rejects.toThrow('LINK_URL');
    await fixture.provider({ link: true }).provision(work(id, { join }));
    expect(await fixture.provider().list(signal)).toMatchObject([{ linked: true }]);
    expect(await cluster.get(`${SECRETS}/talos-${id}`, 'data.userdata')).toBe(btoa('join-secret'));
    expect(await cluster.text(VOLUMES)).toContain('nocloud-amd64.iso');
    expect(await cluster.text(MACHINES)).not.toContain('join-secret');
  });

  it('stops a linked machine, and starts it again with a fresh secret and the same disk', async () => {
    const id = randomUUID();
    const provider = fixture.provider({ link: true });
    expect(await provider.provision(work(id, { join }))).toMatchObject({ awaitsInstallation: true });
    const diskOf = (): Promise<unknown> => cluster.get(`${VOLUMES}/talos-${id}`, 'metadata.uid');
    const disk = await diskOf();
    await provider.installation.stop(targetOf(id), signal);
    expect(await provider.powerControl.state(targetOf(id), signal)).toBe('stopped');
    const rejoin = work(id, { rejoin: true, join: { ...join, configDocuments: 'fresh-secret' } });
    await provider.provision(rejoin);
    expect(await cluster.get(`${SECRETS}/talos-${id}`, 'data.userdata')).toBe(btoa('fresh-secret'));
    expect([await provider.powerControl.state(targetOf(id), signal), await diskOf()]).toEqual([
      'running',
      disk,
    ]);
    await provider.deprovision(work(id));
    await expect(provider.provision(rejoin)).rejects.toThrow('was deleted');
  });

  it.each([
    [true, 'Filesystem'],
    [false, undefined],
  ])('with strict isolation %s, volumes get the mode %s by default', async (isStrict, mode) => {
    const provider = fixture.provider();
    provider.useIsolation({ isStrict, endpoints: [] });
    await provider.provision(work());
    const volumes = await cluster.items<{ spec?: { storage?: { volumeMode?: string } } }>(VOLUMES);
    expect(volumes.map(({ spec }) => spec?.storage?.volumeMode)).toEqual([mode, mode]);
  });

  it.each([
    [{ volumeMode: 'Block' }, true, false],
    [{ volumeMode: 'Block', hasZeroedBlocks: true }, true, true],
    [{ volumeMode: 'Block' }, false, true],
    [{}, true, true],
  ])(
    'with %j and strict isolation %s, it reports that it isolates clusters: %s',
    (options, isStrict, isolates) => {
      const provider = fixture.provider(options);
      provider.useIsolation({ isStrict, endpoints: [] });
      expect([provider.isolatesClusters, provider.partlyIsolatesClusters]).toEqual([isolates, !isolates]);
    },
  );

  it('creates objects that match the published schema', async () => {
    const schema = await publishedSchemas();
    const options = {
      link: true,
      binding: 'l2bridge',
      requireSeparateHosts: false,
      storageClass: 'fast',
      accessMode: 'ReadWriteOnce',
      volumeMode: 'Block',
      zones: ['a'],
    };
    await Promise.all(
      [{}, options].map((one) =>
        fixture.provider(one).provision(work(undefined, { join, controlPlane: true })),
      ),
    );
    expect(await cluster.items(VOLUMES)).toContainEqual(
      expect.objectContaining({
        spec: expect.objectContaining({
          storage: expect.objectContaining({ accessModes: ['ReadWriteOnce'], volumeMode: 'Block' }),
        }),
      }),
    );
    for (const [collection, name, count] of [
      [MACHINES, 'v1.VirtualMachineSpec', 2],
      [VOLUMES, 'v1beta1.DataVolumeSpec', 4],
    ] as const) {
      const type = schema(name);
      const specs = (await cluster.items<{ spec: object }>(collection)).map(({ spec }) => spec);
      expect(specs.map((spec) => type.safeParse(spec).error?.message)).toEqual(Array(count).fill(undefined));
      const misspelled: unknown = JSON.parse(JSON.stringify(specs[0]).replace('"requests"', '"request"'));
      expect(type.safeParse(misspelled).success).toBe(false);
    }
  });
}

function describePower(fixture: ProviderFixture): void {
  const { cluster } = fixture;
  const halt = (id: string): Promise<unknown> =>
    until('the machine is stopped', async () => {
      const path = `${MACHINES}/talos-${id}`;
      const machine = await cluster.server.admin.call<{ spec: object }>('GET', path);
      await cluster.server.admin.call('PUT', path, {
        ...machine,
        spec: { ...machine?.spec, runStrategy: 'Halted' },
      });
      return (await fixture.provider().powerControl.state(targetOf(id), signal)) === 'stopped';
    });

  it('starts a stopped machine, and restarts a running one only for a power cycle', async () => {
    const id = randomUUID();
    const provider = fixture.provider();
    const instance = (): Promise<unknown> => cluster.get(`${INSTANCES}/talos-${id}`, 'metadata.uid');
    const machine = await provider.provision(work(id));
    await halt(id);
    expect(await provider.list(signal)).toEqual([machine]);
    await provider.powerControl.on(targetOf(id), signal);
    const before = await instance();
    await provider.powerControl.on(targetOf(id), signal);
    await provider.provision(work(id));
    expect(await instance()).toBe(before);
    await provider.powerControl.cycle(targetOf(id), signal);
    expect([before, undefined]).not.toContain(await instance());
  });

  it('attaches a data disk with its serial, and keeps it on request until it expires', async () => {
    const id = randomUUID();
    const provider = fixture.provider();
    const shape = { ...work().request.shape, dataDiskBytes: 2 ** 30 };
    await provider.provision(work(id, { shape }));
    const { spec } = (await cluster.get(`${MACHINES}/talos-${id}`, 'spec.template')) as {
      spec: { domain: { devices: { disks: object[] } }; volumes: object[] };
    };
    expect(spec.domain.devices.disks[1]).toEqual({
      name: 'data',
      serial: 'quorate-data',
      disk: { bus: 'virtio' },
    });
    expect(spec.volumes[1]).toEqual({ name: 'data', dataVolume: { name: `talos-${id}-data` } });
    await provider.deprovision(work(id, { shape, keepDiskSeconds: 0 }));
    expect(await cluster.items(VOLUMES)).toHaveLength(2);
    await provider.removeExpiredDisks(signal);
    expect(await cluster.items(VOLUMES)).toEqual([]);
  });

  it('honors onlyIfStopped, and keeps the disk until it expires', async () => {
    const id = randomUUID();
    const provider = fixture.provider();
    const removal = work(id, { onlyIfStopped: true, keepDiskSeconds: 3600 });
    await provider.provision(work(id));
    await expect(provider.deprovision(removal)).rejects.toThrow('power state is running');
    await provider.removeExpiredDisks(signal);
    await halt(id);
    await provider.deprovision(removal);
    await provider.deprovision(work(id));
    await provider.removeExpiredDisks(signal);
    expect(await cluster.items(VOLUMES)).toMatchObject([{ metadata: { name: `talos-${id}` } }]);
    const clock = jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 3_600_000);
    await provider.removeExpiredDisks(signal).finally(() => clock.mockRestore());
    expect(await cluster.items(VOLUMES)).toEqual([]);
  });
}

function describeFailures(fixture: ProviderFixture): void {
  it.each([
    ['CAPACITY_DEPLETED', 'PodScheduled', 'Unschedulable', '3 Insufficient memory'],
    ['QUOTA_EXCEEDED', 'Synchronized', 'FailedCreate', 'exceeded quota: machines'],
    ['DEPENDENCY', 'Synchronized', 'FailedCreate', 'violates PodSecurity'],
  ])('reports %s with its cause, and succeeds once that is gone', async (code, type, reason, message) => {
    const id = randomUUID();
    const provider = fixture.provider();
    fixture.controllers.obstacle = { type, status: 'False', reason, message };
    const attempt = provider.provision(work(id));
    await expect(attempt).rejects.toThrow(message);
    await expect(attempt).rejects.toMatchObject({ code, retryable: true });
    expect(await provider.powerControl.state(targetOf(id), signal)).toBe('unknown');
    fixture.controllers.obstacle = undefined;
    await until('a retry succeeds', () => provider.provision(work(id)));
  });

  it('names a lost host that blocks a deletion, and finishes once its Node is gone', async () => {
    const id = randomUUID();
    await fixture.provider().provision(work(id));
    fixture.controllers.isHostLost = true;
    await expect(fixture.provider({ deleteLimitMs: 0 }).deprovision(work(id))).rejects.toThrow(
      /on host-1.*delete its Node/,
    );
    fixture.controllers.isHostLost = false;
    await fixture.provider().deprovision(work(id));
    expect(await fixture.provider().powerControl.state(targetOf(id), signal)).toBe('absent');
  });

  it('rejects a network that changes addresses at a restart', async () => {
    fixture.controllers.keepsAddresses = false;
    await expect(fixture.provider().provision(work())).rejects.toThrow('persistent VM addresses');
  });

  it('leaves the machines of other sites and namespaces alone', async () => {
    const id = randomUUID();
    const other = fixture.provider({ site: 'other' });
    await fixture.provider().provision(work(id));
    expect(await other.list(signal)).toEqual([]);
    await expect(other.deprovision(work(id))).rejects.toThrow('different owner');
    const elsewhere = fixture.provider({ namespace: 'default' });
    await expect(elsewhere.powerControl.state(targetOf(id), signal)).rejects.toThrow('KUBEVIRT_NAMESPACE');
    await expect(elsewhere.list(signal)).rejects.toMatchObject({ code: 'INVALID_CONFIG' });
  });
}
