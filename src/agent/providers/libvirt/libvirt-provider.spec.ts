import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Work, WorkRequest } from '../../sdk/infra-provider';
import { LibvirtProvider, type LibvirtProviderOptions } from './libvirt-provider';
import { FakeVirsh } from '../../../../test/fakes/virsh';
import { startFakeTalos } from '../../../../test/fakes/talos-server';

const GIB = 2 ** 30;
const ID = '0192f0c1-5a0f-7b1c-9a57-0d8a0c3a1f01';
const OTHER_ID = '0192f0c1-5a0f-7b1c-9a57-0d8a0c3a1f02';
const request: WorkRequest = {
  id: ID,
  name: 'quick-fox',
  shape: { cpus: 2, memoryBytes: 4 * GIB, diskBytes: 2 ** 20 },
  talosVersion: '1.13.9',
  schematicId: 'abc',
  attempt: 1,
  peerFailureDomains: [],
  ordinal: 0,
};

let dir: string;
let talos: Server;
let talosPort: number;
let virsh: FakeVirsh;
let steps: string[];

function workOf(changes: Partial<WorkRequest> = {}, signal = new AbortController().signal): Work {
  return {
    request: { ...request, ...changes },
    signal,
    progress: async (step, index, count, _message, machineRef = '') => {
      steps.push(`${index}/${count} ${step} ${machineRef}`.trim());
    },
  };
}

/** Creates a new provider each time, as after an agent restart, so that it knows only what the libvirt host reports. */
const agent = (options: Partial<LibvirtProviderOptions> = {}): LibvirtProvider =>
  new LibvirtProvider({
    virsh,
    images: { take: async () => '/images/talos.iso' },
    site: 'lab',
    network: 'default',
    directory: dir,
    talosPort,
    pollMs: 1,
    ...options,
  });

const left = () => ({
  domains: [...virsh.domains.values()].map(({ name, state }) => `${name} ${state}`),
  files: readdirSync(dir),
  reservations: [...virsh.reservations.values()],
});
const NOTHING = { domains: [], files: [], reservations: [] };
const ONE_MACHINE = {
  domains: ['lab.quick-fox running'],
  files: [`quorate-${ID}.raw`],
  reservations: ['127.0.0.1'],
};

beforeEach(async () => {
  dir = mkdtempSync(path.join(tmpdir(), 'quorate-libvirt-'));
  talos = createServer();
  await new Promise<void>((resolve) => talos.listen(0, '127.0.0.1', resolve));
  talosPort = (talos.address() as AddressInfo).port;
  virsh = new FakeVirsh();
  steps = [];
});

afterEach(() => {
  talos.close();
  rmSync(dir, { recursive: true });
});

it('creates a machine, reports its reference early, and keeps its address', async () => {
  const machine = await agent().provision(workOf());
  const expected = { machineRef: 'lab.quick-fox', machineId: ID, requestId: ID, addresses: ['127.0.0.1'] };
  expect(machine).toEqual(expected);
  expect(steps).toEqual(['1/3 fetch-image', '2/3 create-machine lab.quick-fox', '3/3 boot lab.quick-fox']);
  expect(left()).toEqual(ONE_MACHINE);
  expect(statSync(path.join(dir, `quorate-${ID}.raw`)).size).toBe(2 ** 20);
  expect(await agent().list(new AbortController().signal)).toEqual([expected]);
});

describe('an agent that crashes', () => {
  let creation: number;
  let removal: number;

  beforeEach(async () => {
    await agent().provision(workOf());
    creation = virsh.commands.length;
    await agent().deprovision(workOf());
    removal = virsh.commands.length - creation;
  });

  async function dieAfter(commands: number, work: () => Promise<unknown>): Promise<void> {
    virsh.diesAfter = virsh.commands.length + commands;
    await expect(work()).rejects.toThrow('the agent is dead');
    virsh.diesAfter = Infinity;
  }

  it('at any point of provisioning leaves exactly one machine after a retry', async () => {
    for (let commands = 1; commands <= creation; commands += 1) {
      await dieAfter(commands, () => agent().provision(workOf()));
      await agent().provision(workOf({ attempt: 2 }));
      expect([commands, left()]).toEqual([commands, ONE_MACHINE]);
      await agent().deprovision(workOf());
    }
  });

  it('at any point of provisioning leaves nothing after deprovisioning', async () => {
    for (let commands = 1; commands <= creation; commands += 1) {
      await dieAfter(commands, () => agent().provision(workOf()));
      await agent().deprovision(workOf());
      expect([commands, left()]).toEqual([commands, NOTHING]);
    }
  });

  it('at any point of deprovisioning leaves nothing after a retry', async () => {
    for (let commands = 1; commands <= removal; commands += 1) {
      await agent().provision(workOf());
      await dieAfter(commands, () => agent().deprovision(workOf()));
      await agent().deprovision(workOf());
      expect([commands, left()]).toEqual([commands, NOTHING]);
    }
  });
});

it('a retry starts the stopped machine of an earlier attempt and keeps its disk', async () => {
  await agent().provision(workOf());
  const disk = path.join(dir, `quorate-${ID}.raw`);
  writeFileSync(disk, 'etcd');
  await virsh.run(['destroy', ID], new AbortController().signal);
  await agent().provision(workOf({ attempt: 2 }));
  expect(left()).toEqual(ONE_MACHINE);
  expect(statSync(disk).size).toBe(4);
});

describe('host capacity', () => {
  it.each([
    ['more memory than is left', { memoryBytes: 4 * GIB }, 'CAPACITY_DEPLETED', true],
    ['more disk than is left', { memoryBytes: GIB, diskBytes: 2 ** 60 }, 'CAPACITY_DEPLETED', true],
    ['more memory than the host has', { memoryBytes: 8 * GIB }, 'INVALID_CONFIG', false],
    ['more CPUs than the host has', { cpus: 5 }, 'INVALID_CONFIG', false],
  ])('refuses %s', async (_what, shape, code, retryable) => {
    await agent().provision(workOf());
    const second = workOf({ id: OTHER_ID, name: 'slow-fox', shape: { ...request.shape, ...shape } });
    await expect(agent().provision(second)).rejects.toMatchObject({ code, retryable });
    expect(left()).toEqual(ONE_MACHINE);
  });

  it('admits only one of two concurrent requests when only one fits', async () => {
    const one = agent();
    const made = await Promise.allSettled([
      one.provision(workOf()),
      one.provision(workOf({ id: OTHER_ID, name: 'slow-fox' })),
    ]);
    expect(made.map(({ status }) => status)).toEqual(['fulfilled', 'rejected']);
  });

  it('is not exceeded by two agents that both found it free, and a retry gets it', async () => {
    const made = await Promise.allSettled([
      agent().provision(workOf()),
      agent({ site: 'other' }).provision(workOf({ id: OTHER_ID })),
    ]);
    const started = made.filter(({ status }) => status === 'fulfilled').length;
    expect(started).toBeLessThan(2);
    expect([left().domains.length, left().files.length]).toEqual([started, started]);
    await agent({ site: 'other' }).deprovision(workOf({ id: OTHER_ID }));
    await agent().provision(workOf({ attempt: 2 }));
    expect(left()).toEqual(ONE_MACHINE);
  });
});

describe('several sites on one host', () => {
  it('list only their own machines, even if one site name is a prefix of another', async () => {
    await agent({ site: 'lab-2' }).provision(workOf({ id: OTHER_ID }));
    expect(await agent().list(new AbortController().signal)).toEqual([]);
  });

  it('neither adopt nor remove a machine with the same name from another request', async () => {
    await agent().provision(workOf({ id: OTHER_ID }));
    await expect(agent().provision(workOf())).rejects.toMatchObject({
      code: 'INVALID_CONFIG',
      retryable: false,
    });
    await agent().deprovision(workOf());
    expect([...virsh.domains.keys()]).toEqual([OTHER_ID]);
  });
});

describe('a machine of another host', () => {
  const elsewhere = workOf({ machineRef: 'rack-2.quick-fox' });

  it('fails deprovisioning with a retryable error', async () => {
    await expect(agent().deprovision(elsewhere)).rejects.toMatchObject({
      retryable: true,
      message: expect.stringContaining('rack-2.quick-fox'),
    });
  });

  it('is not provisioned again on this host', async () => {
    await expect(agent().provision(elsewhere)).rejects.toMatchObject({ retryable: true });
    expect(left()).toEqual(NOTHING);
  });

  it('is removed if this host created it under a former site name', async () => {
    await agent({ site: 'rack-2' }).provision(workOf());
    await agent().deprovision(elsewhere);
    expect(left()).toEqual(NOTHING);
  });
});

it('explains how to inspect a machine that does not boot', async () => {
  talos.close();
  await expect(agent({ bootLimitMs: 20 }).provision(workOf())).rejects.toMatchObject({
    code: 'DEPENDENCY',
    message: expect.stringContaining('virsh screenshot lab.quick-fox'),
  });
});

it('a memory reserve is neither reported as available nor given to a machine', async () => {
  const { signal } = new AbortController();
  const total = (await agent().capacity(signal))[0]?.memory?.total ?? 0;
  const provider = agent({ memoryReserve: [{ amount: total / GIB - 6, unit: 'GiB' }] });
  expect((await provider.capacity(signal))[0]?.memory?.available).toBe(6 * GIB);
  await provider.provision(workOf());
  await expect(provider.provision(workOf({ id: OTHER_ID, name: 'slow-fox' }))).rejects.toMatchObject({
    code: 'CAPACITY_DEPLETED',
  });
});

it('a missing image directory fails with an error that names LIBVIRT_IMAGES_DIR', async () => {
  await expect(agent({ directory: path.join(dir, 'none') }).provision(workOf())).rejects.toMatchObject({
    code: 'DEPENDENCY',
    message: expect.stringContaining('LIBVIRT_IMAGES_DIR'),
  });
});

it('creates nothing after its lease is lost', async () => {
  const lost = AbortSignal.abort(new Error('lost'));
  await expect(agent().provision(workOf({}, lost))).rejects.toThrow('lost');
  expect(left()).toEqual(NOTHING);
});

describe('an existing machine', () => {
  const { signal } = new AbortController();
  const target = { requestId: ID, machineRef: 'lab.quick-fox' };
  const set = (change: object) => Object.assign(virsh.domains.get(ID)!, change);
  beforeEach(() => agent().provision(workOf()));
  afterEach(() => jest.restoreAllMocks());

  it('is listed when it has no address', async () => {
    set({ state: 'shut off' });
    virsh.reservations.clear();
    expect(await agent().list(signal)).toMatchObject([{ machineId: ID, addresses: [] }]);
  });

  it.each([
    [{ state: 'running' }, 'running'],
    [{ state: 'paused' }, 'running'],
    [{ state: 'shut off' }, 'stopped'],
    [{ state: 'shut off', isSaved: true }, 'unknown'],
    [{ state: 'crashed' }, 'unknown'],
  ])('with %j is %s, and runs after a power cycle', async (change, expected) => {
    set(change);
    expect(await agent().powerControl.state(target, signal)).toBe(expected);
    await agent().powerControl.cycle(target, signal);
    expect([virsh.commands.at(-1), left()]).toEqual(['start', ONE_MACHINE]);
  });

  it('is powered on idempotently', async () => {
    set({ state: 'shut off' });
    await agent().powerControl.on(target, signal);
    await agent().powerControl.on(target, signal);
    expect(left()).toEqual(ONE_MACHINE);
  });

  it('is absent only when its own host confirms that', async () => {
    const { powerControl } = agent();
    await expect(powerControl.state({ ...target, requestId: OTHER_ID }, signal)).rejects.toThrow(
      'failed to get',
    );
    virsh.domains.clear();
    expect(await powerControl.state(target, signal)).toBe('absent');
    expect(await agent({ site: 'other' }).powerControl.state(target, signal)).toBe('unknown');
    virsh.diesAfter = 0;
    await expect(powerControl.state(target, signal)).rejects.toThrow('dead');
  });

  it('is fenced only when stopped, and its disk is kept until it expires', async () => {
    const work = workOf({ onlyIfStopped: true, keepDiskSeconds: 3_600 });
    await expect(agent().deprovision(work)).rejects.toMatchObject({ retryable: true });
    expect(left()).toEqual(ONE_MACHINE);
    set({ state: 'shut off' });
    await agent().deprovision(work);
    await agent().deprovision(work);
    await agent().removeExpiredDisks();
    expect(left()).toEqual({ ...NOTHING, files: [expect.stringContaining(`${ID}.raw.kept-until-`)] });
    jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 3_602_000);
    await agent().removeExpiredDisks();
    expect(left()).toEqual(NOTHING);
  });
});

describe('a data disk', () => {
  const shape = { ...request.shape, dataDiskBytes: 2 ** 21 };

  it('is created once with its size, and deleted with the machine', async () => {
    await agent().provision(workOf({ shape }));
    await agent().provision(workOf({ shape }));
    expect(left().files).toHaveLength(2);
    expect(statSync(path.join(dir, `quorate-${ID}-data.raw`)).size).toBe(2 ** 21);
    await agent().deprovision(workOf({ shape }));
    expect(left()).toEqual(NOTHING);
  });

  it('is kept on request until it expires', async () => {
    await agent().provision(workOf({ shape }));
    await agent().deprovision(workOf({ shape, keepDiskSeconds: 60 }));
    await agent().removeExpiredDisks();
    expect(left().files).toContainEqual(expect.stringContaining(`${ID}-data.raw.kept-until-`));
    const clock = jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 62_000);
    await agent().removeExpiredDisks();
    clock.mockRestore();
    expect(left()).toEqual(NOTHING);
  });

  it('that does not fit the host leaves no machine', async () => {
    const huge = workOf({ shape: { ...shape, dataDiskBytes: 2 ** 52 } });
    await expect(agent().provision(huge)).rejects.toMatchObject({ code: 'CAPACITY_DEPLETED' });
    expect(left()).toEqual(NOTHING);
  });
});

describe('with AGENT_LINK', () => {
  it('sends the join documents to the booted machine, also on a second attempt', async () => {
    const machine = await startFakeTalos({ answers: { applyConfiguration: { messages: [] } } });
    const provider = agent({ link: true, talosPort: machine.port });
    const work = workOf({ join: { kernelArgs: [], configDocuments: 'kind: SideroLinkConfig' } });
    await provider.provision(work);
    expect(await provider.provision(work).finally(() => machine.close())).toMatchObject({ linked: true });
    const sent = { request: { data: Buffer.from('kind: SideroLinkConfig') } };
    expect(machine.received).toMatchObject([sent, sent]);
    expect(left()).toEqual({ ...ONE_MACHINE, files: [`quorate-${ID}.raw`, `quorate-${ID}.raw.installing`] });
  });

  it('creates nothing if the server has no link', async () => {
    await expect(agent({ link: true }).provision(workOf())).rejects.toThrow('LINK_URL');
    expect(left()).toEqual(NOTHING);
  });
});

describe('a linked machine without an installed Talos', () => {
  const { signal } = new AbortController();
  const target = { requestId: ID, machineRef: 'lab.quick-fox' };
  const joining = (configDocuments: string, rejoin = false): Work =>
    workOf({ join: { kernelArgs: [], configDocuments }, rejoin });
  let machine: Awaited<ReturnType<typeof startFakeTalos>>;
  let provider: LibvirtProvider;

  beforeEach(async () => {
    machine = await startFakeTalos({ answers: { applyConfiguration: { messages: [] } } });
    provider = agent({ link: true, talosPort: machine.port });
    expect(await provider.provision(joining('first'))).toMatchObject({ awaitsInstallation: true });
  });
  afterEach(() => machine.close());

  it('is listed as having lost its join only while it serves maintenance mode outside its tunnel', async () => {
    expect(await provider.list(signal)).toMatchObject([{ awaitsInstallation: true, lostJoin: true }]);
    machine.close();
    expect((await provider.list(signal)).map(({ lostJoin }) => lostJoin)).toEqual([undefined]);
  });

  it('is stopped, and then started with the fresh secret', async () => {
    await provider.installation.stop(target, signal);
    expect(await provider.powerControl.state(target, signal)).toBe('stopped');
    await provider.provision(joining('fresh', true));
    expect(machine.received.at(-1)).toMatchObject({ request: { data: Buffer.from('fresh') } });
    expect(left().domains).toEqual(ONE_MACHINE.domains);
  });

  it('is not created again for a rejoin once it was deleted', async () => {
    await provider.deprovision(workOf());
    await expect(provider.provision(joining('fresh', true))).rejects.toThrow('was deleted');
    expect(left()).toEqual(NOTHING);
  });

  it('is no longer probed once it has booted from its disk', async () => {
    await provider.installation.finish?.(target, signal);
    expect(Object.keys((await provider.list(signal))[0] ?? {})).not.toContain('awaitsInstallation');
    expect(machine.received.map(({ method }) => method)).toEqual(['applyConfiguration']);
  });
});

it('reports the memory, processors and addresses that its machines have taken, and refuses one that does not fit them', async () => {
  await agent().provision(workOf());
  const [host] = await agent().capacity(new AbortController().signal);
  expect(host).toMatchObject({
    memory: { total: 8 * GIB, promised: 4 * GIB, available: 8 * GIB * 0.9 - 4 * GIB },
    cpus: { total: 4, promised: 2, machineLimit: 4 },
    addresses: { total: 10, promised: 1, available: 9 },
  });
  expect(host?.storage?.available).toBeGreaterThan(0);
  await expect(agent().provision(workOf({ id: OTHER_ID, name: 'slow-fox' }))).rejects.toMatchObject({
    code: 'CAPACITY_DEPLETED',
  });
  const [shared] = await agent({ site: 'workers' }).capacity(new AbortController().signal);
  expect([shared?.memory?.id, shared?.storage?.id]).toEqual([host?.memory?.id, host?.storage?.id]);
});
