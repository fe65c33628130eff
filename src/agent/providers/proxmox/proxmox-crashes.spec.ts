/** The agent dies after each call that changes Proxmox, before it sees the answer. Another agent continues. */
import { aRequest, NEVER, ProviderBench } from '../../../../test/fakes/proxmox/provider-bench';
import type { WorkRequest } from '../../sdk/infra-provider';

type Act = (bench: ProviderBench, request: WorkRequest, signal: AbortSignal) => Promise<unknown>;

const MOST_CHANGES = 60;
const provision: Act = (bench, request, signal) => bench.provision(request, bench.provider, signal);

/** Returns how many changes `act` makes. The dead agent's last task may still run when `recover` begins. */
async function crashAtEachChange(
  prepare: (bench: ProviderBench, request: WorkRequest) => Promise<unknown>,
  act: Act,
  recover: (bench: ProviderBench, request: WorkRequest) => Promise<void>,
): Promise<number> {
  for (let step = 1; step <= MOST_CHANGES; step += 1) {
    const bench = await ProviderBench.start();
    const request = aRequest();
    const crash = new AbortController();
    try {
      await prepare(bench, request);
      let changes = 0;
      bench.fake.beforeCall = ({ route }) => {
        changes += route.startsWith('GET') ? 0 : 1;
        if (changes === step) {
          crash.abort(new Error('crashed'));
        }
      };
      await act(bench, request, crash.signal).catch((error: unknown) =>
        expect(error).toBe(crash.signal.reason),
      );
      if (!crash.signal.aborted) {
        return changes;
      }
      // Proxmox serializes the tasks of one VM, and a machine that has joined goes on running.
      bench.fake.beforeCall = ({ route }) => {
        bench.fake.vms.forEach((vm) => (vm.uptimeSeconds += 60));
        return route.endsWith('/config') || route.endsWith('/content') ? bench.fake.finishTasks() : undefined;
      };
      bench.provider = bench.newProvider();
      await recover(bench, request);
    } finally {
      await bench.fake.close();
    }
  }
  throw new Error('the work never finished');
}

const nothing = async (): Promise<void> => undefined;

it('a crash at any step of a creation, then a retry, leaves one protected VM that booted once, and no secret', async () => {
  const steps = await crashAtEachChange(nothing, provision, async (bench, request) => {
    await bench.provision(request);
    expect([...bench.fake.vms.values()]).toMatchObject([{ isRunning: true, starts: 1 }]);
    expect(bench.boots).toMatchObject([
      { vm: { firewall: { options: { enable: '1' }, rules: { length: 8 } } } },
    ]);
    expect(bench.secrets).toEqual([]);
  });
  expect(steps).toBeGreaterThan(20);
});

it('a crash at any step of a creation, then a removal, leaves no VM and no secret', async () => {
  const steps = await crashAtEachChange(nothing, provision, async (bench, request) => {
    await bench.deprovision(request);
    expect([bench.fake.vms.size, bench.secrets]).toEqual([0, []]);
  });
  expect(steps).toBeGreaterThan(20);
});

it.each([
  ['no VM', {}, []],
  [
    'the kept disk',
    { keepDiskSeconds: 3600 },
    [{ isRunning: false, config: { unused0: expect.any(String) } }],
  ],
])('a crash at any step of a removal, then a retry, leaves %s', async (_, terms, left) => {
  const steps = await crashAtEachChange(
    (bench, request) => bench.provision(request),
    (bench, request, signal) => bench.deprovision({ ...request, ...terms }, bench.provider, signal),
    async (bench, request) => {
      await bench.deprovision({ ...request, ...terms });
      expect([...bench.fake.vms.values()]).toMatchObject(left);
    },
  );
  expect(steps).toBe(2);
});

it("a crash at any step of a removal, then a retry, leaves someone else's disk, and names all that remains", async () => {
  const added = 'local-lvm:vm-8000-disk-5';
  const steps = await crashAtEachChange(
    async (bench, request) => {
      const { vm } = await bench.create(request);
      bench.fake.host(vm.host).volumes.add(added);
      vm.config['scsi1'] = added;
    },
    (bench, request, signal) => bench.deprovision(request, bench.provider, signal),
    async (bench, request) => {
      await bench.deprovision(request);
      expect(await bench.provider.list(NEVER)).toEqual([]);
      const volumes = bench.fake.hosts.flatMap((host) => [...host.volumes]);
      expect(volumes).toContain(added);
      expect(volumes.filter((volume) => bench.provider.problem?.includes(volume) !== true)).toEqual([]);
    },
  );
  expect(steps).toBe(3);
});

describe('after a creation that keeps the ISOs', () => {
  const prepare = (bench: ProviderBench, request: WorkRequest): Promise<unknown> => bench.join(request);

  it('a crash at any step of a rejoin, then a retry, leaves the one VM running with the latest secret', async () => {
    const steps = await crashAtEachChange(
      prepare,
      (bench, request, signal) => bench.rejoin(request, 'revoked', signal),
      async (bench, request) => {
        await bench.fake.finishTasks();
        await bench.rejoin(request, 'latest');
        expect([...bench.fake.vms.values()]).toMatchObject([{ isRunning: true }]);
        expect(bench.boots.at(-1)?.files['user-data']).toContain('latest');
      },
    );
    expect(steps).toBeGreaterThan(3);
  });

  it('a crash at any step of the ejection, then the next inventory and sweep, leaves no secret', async () => {
    const steps = await crashAtEachChange(
      prepare,
      (bench, request, signal) => bench.finish(request, signal),
      async (bench, request) => {
        if ((await bench.provider.list(NEVER))[0]?.awaitsInstallation === true) {
          await bench.finish(request);
        }
        await bench.provider.removeExpiredDisks(NEVER);
        expect([[...bench.fake.vms.values()], bench.secrets]).toMatchObject([
          [{ isRunning: true, starts: 1 }],
          [],
        ]);
      },
    );
    expect(steps).toBe(2);
  });
});
