import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SimulatedDataCenter } from '../../../simulator/simulated-data-center';
import type { Work, WorkRequest } from '../../sdk/infra-provider';
import { SimulatedProvider } from './simulated-provider';

const request: WorkRequest = {
  id: 'request-1',
  name: 'quick-fox',
  shape: { cpus: 2, memoryBytes: 4 * 2 ** 30, diskBytes: 20 * 2 ** 30 },
  talosVersion: '1.11.0',
  schematicId: '',
  attempt: 1,
  peerFailureDomains: [],
  ordinal: 0,
};

let dir: string;
let cloud: SimulatedDataCenter;
let provider: SimulatedProvider;
let steps: string[];

function workOf(changes: Partial<WorkRequest> = {}, signal = new AbortController().signal): Work {
  return {
    request: { ...request, ...changes },
    signal,
    progress: async (step, index, count, _message, machineRef) => {
      steps.push(`${index}/${count} ${step} ${machineRef}`);
    },
  };
}

function at(site: string, token = 'token'): SimulatedProvider {
  return new SimulatedProvider({ url: cloud.url, token, site, pollMs: 10 });
}

beforeEach(async () => {
  dir = mkdtempSync(path.join(tmpdir(), 'quorate-cloud-'));
  cloud = new SimulatedDataCenter({ stateDir: dir, token: 'token', latencyMs: 20, etcd: 'modelled' });
  await cloud.start();
  provider = at('lab');
  steps = [];
});

afterEach(async () => {
  await cloud.stop();
  rmSync(dir, { recursive: true });
});

it('creates a machine, reports its reference early and waits for its Talos API', async () => {
  const machine = await provider.provision(workOf());
  expect(machine).toMatchObject({
    machineRef: 'quick-fox',
    requestId: 'request-1',
    addresses: ['127.0.0.1'],
    talosEndpoint: expect.stringMatching(/^127\.0\.0\.1:\d+$/),
  });
  expect(steps).toEqual(['1/2 create-machine quick-fox', '2/2 boot quick-fox']);
  expect(cloud.find('quick-fox')?.state).toBe('maintenance');
});

it('adopts the machine of an earlier attempt', async () => {
  const first = await provider.provision(workOf());
  const second = await provider.provision(workOf({ machineRef: 'quick-fox', attempt: 2 }));
  expect(second).toEqual(first);
  expect(cloud.list()).toHaveLength(1);
});

it('neither adopts nor removes the machine of another site', async () => {
  await at('elsewhere').provision(workOf({ id: 'request-2' }));
  await expect(provider.provision(workOf())).rejects.toMatchObject({
    code: 'INVALID_CONFIG',
    retryable: false,
  });
  await provider.deprovision(workOf());
  expect(cloud.find('quick-fox')?.requestId).toBe('request-2');
});

it('lists the machines of its site, with the requests that they were made for', async () => {
  await at('elsewhere').provision(workOf({ id: 'request-2', name: 'slow-fox' }));
  await provider.provision(workOf());
  const machines = await provider.list(new AbortController().signal);
  expect(machines).toMatchObject([{ machineRef: 'quick-fox', requestId: 'request-1' }]);
});

it('deprovisioning removes the machine and is idempotent', async () => {
  await provider.provision(workOf());
  await provider.deprovision(workOf());
  await provider.deprovision(workOf());
  expect(cloud.list()).toEqual([]);
});

it('creates nothing after its lease is lost', async () => {
  const lost = AbortSignal.abort(new Error('lost'));
  await expect(provider.provision(workOf({}, lost))).rejects.toThrow('lost');
  expect(cloud.list()).toEqual([]);
});

it('reports cloud failures as dependency errors, without the token', async () => {
  const wrong = at('lab', 'wrong-token').provision(workOf());
  await expect(wrong).rejects.toMatchObject({ code: 'DEPENDENCY', retryable: true });
  await expect(wrong).rejects.not.toThrow('wrong-token');
  await expect(provider.provision(workOf({ talosVersion: 'nonsense' }))).rejects.toMatchObject({
    code: 'INVALID_CONFIG',
  });
});

describe('power', () => {
  const { signal } = new AbortController();
  const target = { requestId: request.id, machineRef: request.name };
  const state = (of = provider) => of.powerControl.state(target, signal);
  beforeEach(() => provider.provision(workOf()));
  afterEach(() => jest.restoreAllMocks());

  it('ends a hang with a power cycle', async () => {
    await cloud.setFault(request.name, { kind: 'hang' });
    await provider.powerControl.cycle(target, signal);
    await provider.provision(workOf());
    expect(cloud.find(request.name)).toMatchObject({ state: 'maintenance', fault: { kind: 'none' } });
  });

  it('starts a machine that is off, unless its power supply has failed', async () => {
    await cloud.switchPower(request.name, 'off');
    expect(await state()).toBe('stopped');
    await provider.powerControl.on(target, signal);
    expect(await state()).toBe('running');
    await cloud.setFault(request.name, { kind: 'die' });
    await provider.powerControl.on(target, signal);
    expect(await state()).toBe('stopped');
  });

  it('does not report absent when the agent is misconfigured', async () => {
    expect(await state(at('elsewhere'))).toBe('unknown');
    const misdirected = new SimulatedProvider({ url: `${cloud.url}/v2`, token: 'token', site: 'lab' });
    await expect(state(misdirected)).rejects.toThrow('does not support this call');
  });

  it('destroys only a stopped machine, and keeps its disk until it expires', async () => {
    const work = workOf({ onlyIfStopped: true, keepDiskSeconds: 3_600 });
    await expect(provider.deprovision(work)).rejects.toThrow('is running');
    await cloud.switchPower(request.name, 'off');
    await provider.deprovision(work);
    expect(await state()).toBe('absent');
    await provider.removeExpiredDisks(signal);
    expect(readdirSync(path.join(dir, 'kept-disks'))).toHaveLength(1);
    jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 3_602_000);
    await provider.removeExpiredDisks(signal);
    expect(readdirSync(path.join(dir, 'kept-disks'))).toEqual([]);
  });
});

test('a simulator that shares its host refuses a SideroLink machine', async () => {
  const linked = new SimulatedProvider({ url: cloud.url, token: 'token', site: 'lab', link: true });
  const join = { kernelArgs: ['siderolink.api=grpc://127.0.0.1:1'], configDocuments: '' };
  await expect(linked.provision(workOf({ join }))).rejects.toThrow('SIMULATOR_LINK=true');
  await expect(linked.provision(workOf())).rejects.toThrow('LINK_URL');
  expect(cloud.list()).toEqual([]);
});

it('with 6 GiB of memory, reports the 2 GiB that one machine leaves, adopts that machine and refuses another', async () => {
  const small = new SimulatedProvider({
    url: cloud.url,
    token: 'token',
    site: 'lab',
    pollMs: 10,
    memoryGib: 6,
  });
  await small.provision(workOf());
  expect(await small.capacity(new AbortController().signal)).toMatchObject([
    { memory: { promised: 4 * 2 ** 30, available: 2 * 2 ** 30 }, cpus: { promised: 2 } },
  ]);
  await small.provision(workOf());
  await expect(small.provision(workOf({ id: 'request-2', name: 'slow-fox' }))).rejects.toMatchObject({
    code: 'CAPACITY_DEPLETED',
  });
});

describe('with three hosts', () => {
  const { signal } = new AbortController();
  const withHosts = (more = {}): SimulatedProvider =>
    new SimulatedProvider({ url: cloud.url, token: 'token', site: 'lab', pollMs: 10, hosts: 3, ...more });
  const hostOf = async (hosts: SimulatedProvider, name: string, changes: Partial<WorkRequest> = {}) =>
    (await hosts.provision(workOf({ id: name, name, ...changes }))).failureDomain;

  it('spreads a set over the hosts, and reports the room of each', async () => {
    const hosts = withHosts();
    expect(await hostOf(hosts, 'a', { peerFailureDomains: ['host-1', 'host-3'] })).toBe('host-2');
    expect((await hosts.capacity(signal)).map(({ name, cpus }) => [name, cpus?.promised])).toEqual([
      ['host-1', 0],
      ['host-2', 2],
      ['host-3', 0],
    ]);
  });

  it('creates no machine on a closed or full host, and keeps one that exists there', async () => {
    const hosts = withHosts({ memoryGib: 6 });
    const closedFailureDomains = ['host-1', 'host-2'];
    expect(await hostOf(hosts, 'a', { closedFailureDomains })).toBe('host-3');
    await expect(hostOf(hosts, 'b', { closedFailureDomains })).rejects.toMatchObject({
      code: 'CAPACITY_DEPLETED',
    });
    expect(await hostOf(hosts, 'a', { closedFailureDomains: ['host-3'] })).toBe('host-3');
  });

  it('keeps a machine from before it had hosts, on the first', async () => {
    const { machineId, failureDomain } = await provider.provision(workOf());
    expect(failureDomain).toBeUndefined();
    expect(await withHosts().list(signal)).toMatchObject([{ machineId, failureDomain: 'host-1' }]);
  });
});
