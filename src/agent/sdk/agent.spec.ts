import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import {
  Action,
  FailureCode,
  PowerAction,
  PowerState,
} from '../../generated/proto/quorate/provider/v1/provider';
import { Agent, type AgentOptions } from './agent';
import { AgentLog } from './agent-log';
import {
  ProviderError,
  type InfraProvider,
  type InventoryMachine,
  type PowerControl,
  type ProvisionedMachine,
  type Work,
} from './infra-provider';
import { LocalProviderService } from '../check/local-provider-service';
import { ProviderConnection } from './provider-connection';
import { pause } from './wait';
import { RELEASE } from '../../platform/release';
import { MINUTE_MS } from '../../domain/shared/units';
import { useIdleClock } from '../../../test/support/idle-clock';

/** A provider that creates machines at once, unless a test overrides its methods. */
class FakeProvider implements InfraProvider {
  machines = new Map<string, InventoryMachine>();
  powerControl?: PowerControl;
  removeExpiredDisks?: () => Promise<void>;
  running = 0;
  mostRunning = 0;
  works: Work[] = [];
  during: (work: Work) => Promise<void> = async () => undefined;

  async provision(work: Work): Promise<ProvisionedMachine> {
    await this.track(work);
    const { id, name } = work.request;
    const machine = { machineRef: name, machineId: `machine-${id}`, addresses: ['127.0.0.1'], requestId: id };
    this.machines.set(name, machine);
    return machine;
  }

  async deprovision(work: Work): Promise<void> {
    await this.track(work);
    this.machines.delete(work.request.machineRef ?? work.request.name);
  }

  async list(): Promise<readonly InventoryMachine[]> {
    return [...this.machines.values()];
  }

  private async track(work: Work): Promise<void> {
    this.works.push(work);
    this.running += 1;
    this.mostRunning = Math.max(this.mostRunning, this.running);
    try {
      await this.during(work);
    } finally {
      this.running -= 1;
    }
  }
}

let service: LocalProviderService;
let provider: FakeProvider;
let dir: string;
let lines: string[];
const agents: Agent[] = [];

function startAgent(options: Partial<AgentOptions> = {}): Agent {
  const agent = new Agent({
    provider,
    endpoint: service.endpoint,
    caFile: path.join(dir, 'ca.pem'),
    joinToken: service.joinToken,
    name: 'agent-1',
    softwareVersion: '0.0.0',
    stateDir: path.join(dir, 'state'),
    log: new AgentLog((line) => lines.push(line)),
    pollSeconds: 1,
    ...options,
  });
  agents.push(agent);
  agent.start();
  return agent;
}

async function until(what: () => boolean, seconds = 15): Promise<void> {
  const deadline = Date.now() + seconds * 1000;
  while (!what()) {
    if (Date.now() > deadline) {
      throw new Error(`did not happen in ${seconds} s: ${String(what)}\n${lines.join('')}`);
    }
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

const never = (signal: AbortSignal) => pause(60_000, signal);

useIdleClock();

beforeEach(async () => {
  // TLS checks certificates against the real date.
  jest.setSystemTime(jest.getRealSystemTime());
  service = await LocalProviderService.create();
  await service.arrive();
  provider = new FakeProvider();
  dir = mkdtempSync(path.join(tmpdir(), 'quorate-agent-'));
  writeFileSync(path.join(dir, 'ca.pem'), service.caPem);
  lines = [];
});

afterEach(async () => {
  service.goAway();
  await Promise.all(agents.splice(0).map((agent) => agent.stop()));
  rmSync(dir, { recursive: true });
});

it('names both versions when the server lacks a call', async () => {
  const { call } = ProviderConnection.prototype;
  const spy = jest.spyOn(ProviderConnection.prototype, 'call');
  spy.mockImplementation(async function (this: ProviderConnection, method, request, limits) {
    const path = method.path.replace('ReportInventory', 'Unknown');
    return {
      ...((await call.call(this, { ...method, path }, request, limits)) as object),
      serverVersion: '0.1.0',
    };
  });
  startAgent({ inventoryMs: 100 });
  const both = `Quorate ${RELEASE}, but the server is version 0.1.0`;
  await until(() => lines.some((line) => line.includes(both))).finally(() => spy.mockRestore());
  expect(lines.find((line) => line.includes(both))).toContain('upgrade the servers first');
});

describe('registration', () => {
  it('stores its identity with mode 0600 and reuses it after a restart', async () => {
    const agent = startAgent();
    await until(() => service.heartbeats.length > 0 && service.inventories.length > 0);
    await agent.stop();
    const file = path.join(dir, 'state', 'identity.json');
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(readFileSync(file, 'utf8')).not.toContain(service.joinToken);

    const before = service.heartbeats.length;
    startAgent();
    await until(() => service.heartbeats.length > before);
    expect(service.registrations).toBe(1);
  });

  it('logs a rejected join token and backs off', async () => {
    startAgent({ joinToken: 'wrong-secret' });
    await until(() => lines.some((line) => line.includes('rejected the registration')));
    await pause(1_500, AbortSignal.timeout(900));
    expect(service.registrations).toBeLessThanOrEqual(2);
    expect(lines.join('')).not.toContain('wrong-secret');
  });

  it('registers again when the server no longer knows its certificate', async () => {
    startAgent();
    await until(() => service.heartbeats.length > 0);
    service.forgetCertificates();
    await until(() => service.registrations === 2);
    service.ask('a');
    await until(() => service.provisioned.length === 1);
    expect(service.registrations).toBe(2);
  });

  it('registers again when its certificate is from another installation', async () => {
    const agent = startAgent();
    await until(() => service.heartbeats.length > 0);
    await agent.stop();
    service.goAway();
    service = await LocalProviderService.create();
    await service.arrive();
    writeFileSync(path.join(dir, 'ca.pem'), service.caPem);
    const file = path.join(dir, 'state', 'identity.json');
    const stored = JSON.parse(readFileSync(file, 'utf8'));
    writeFileSync(file, JSON.stringify({ ...stored, caPem: '' }));
    startAgent();
    await until(() => service.heartbeats.length > 0);
    expect(service.registrations).toBe(1);
  });

  it('renews its certificate before it expires', async () => {
    const news = (): string[] =>
      lines.join().match(/registered|certificate renewed|no longer accepted/g) ?? [];
    // Certificates last an hour, and the first two span the real date.
    jest.setSystemTime(Date.now() - 50 * MINUTE_MS);
    startAgent();
    for (const count of [1, 2]) {
      await until(() => news().length === count);
      jest.advanceTimersByTime(43 * MINUTE_MS);
    }
    await until(() => news().length >= 3);
    expect(news().slice(0, 3)).toEqual(['registered', 'certificate renewed', 'certificate renewed']);
  });
});

describe('work', () => {
  it('provisions, and reports the reference early', async () => {
    provider.during = async ({ progress, request }) => progress('create', 1, 2, 'creating', request.name);
    startAgent();
    service.ask('a');
    await until(() => service.provisioned.length === 1);
    expect(service.provisioned[0]).toMatchObject({
      machineRef: 'name-a',
      machineId: 'machine-a',
      requestId: 'a',
      talosEndpoint: '',
    });
    expect(service.progress).toMatchObject([
      { step: 'create', stepIndex: 1, stepCount: 2, machineRef: 'name-a' },
    ]);
    expect(provider.works[0]!.request.shape).toEqual({
      cpus: 2,
      memoryBytes: 2 ** 32,
      diskBytes: 5 * 2 ** 32,
    });
  });

  it('passes the reserved addresses on to the provider', async () => {
    startAgent();
    service.ask('a', Action.ACTION_PROVISION, { reservedAddresses: ['192.0.2.9'] });
    await until(() => service.provisioned.length === 1);
    expect(provider.works[0]!.request.reservedAddresses).toEqual(['192.0.2.9']);
  });

  it('deprovisions the machine that the request names', async () => {
    startAgent();
    service.ask('a', Action.ACTION_DEPROVISION, { machineRef: 'its-ref' });
    await until(() => service.deprovisioned.length === 1);
    expect(provider.works[0]!.request.machineRef).toBe('its-ref');
  });

  it('runs at most maxInFlight requests at once', async () => {
    provider.during = async () => pause(150, new AbortController().signal);
    startAgent({ maxInFlight: 2 });
    for (const id of ['a', 'b', 'c', 'd', 'e']) {
      service.ask(id);
    }
    await until(() => service.provisioned.length === 5);
    expect(provider.mostRunning).toBe(2);
  });

  it.each([
    [
      'a provider error with its code and message',
      new ProviderError('QUOTA_EXCEEDED', 'no more cores', { retryable: false, retryAfterSeconds: 7 }),
      {
        code: FailureCode.FAILURE_CODE_QUOTA_EXCEEDED,
        message: 'no more cores',
        retryable: false,
        retryAfterSeconds: 7,
      },
    ],
    [
      'an unexpected error as internal, without its message',
      new Error('password=hunter2'),
      {
        code: FailureCode.FAILURE_CODE_INTERNAL,
        message: expect.not.stringMatching(/hunter2| at /),
        retryable: true,
      },
    ],
  ])('reports %s', async (_, error, report) => {
    provider.during = async () => {
      throw error;
    };
    startAgent();
    service.ask('a');
    await until(() => service.failures.length === 1);
    expect(service.failures[0]).toMatchObject(report);
  });

  it('aborts hung provisioning and reports a retryable failure', async () => {
    provider.during = () => new Promise<void>(() => undefined);
    startAgent({ workLimitMs: 200 });
    service.ask('a');
    await until(() => service.failures.length === 1);
    expect(service.failures[0]).toMatchObject({ code: FailureCode.FAILURE_CODE_DEPENDENCY, retryable: true });
    expect(provider.works[0]!.signal.aborted).toBe(true);
  });

  it('retries a machine listing that times out', async () => {
    const { list } = provider;
    provider.list = () => {
      provider.list = list;
      return new Promise(() => undefined);
    };
    startAgent({ listLimitMs: 200 });
    await until(() => service.inventories.length > 0);
  });

  it('backs off when the server refuses its claims', async () => {
    service.refusesClaims = true;
    service.ask('a');
    startAgent();
    await until(() => service.polls >= 2);
    const before = service.polls;
    await pause(1_000, AbortSignal.timeout(2_000));
    expect(service.polls - before).toBeLessThanOrEqual(3);
  });
});

describe('leases', () => {
  it('renews the lease while the work lasts', async () => {
    service.leaseSeconds = 1;
    provider.during = async ({ signal }) => pause(2_500, signal);
    startAgent();
    service.ask('a');
    await until(() => service.provisioned.length === 1);
    expect(service.leaseRenewals).toBeGreaterThanOrEqual(4);
    expect(provider.works).toHaveLength(1);
  });

  it('stops silently when a report is refused as stale', async () => {
    let reached = false;
    provider.during = async ({ progress }) => {
      service.stealLease('a');
      await progress('create', 1, 1, 'creating');
      reached = true;
    };
    startAgent();
    service.ask('a');
    await until(() => provider.works[0]?.signal.aborted === true);
    expect(reached).toBe(false);
    expect([service.provisioned, service.failures]).toEqual([[], []]);
  });

  it('stops when the renewal is refused', async () => {
    service.leaseSeconds = 1;
    service.refusesLeaseRenewals = true;
    provider.during = async ({ signal }) => never(signal);
    startAgent();
    service.ask('a');
    await until(() => provider.works[0]?.signal.aborted === true, 5);
    expect(service.failures).toEqual([]);
  });

  it('aborts the work when an outage outlasts the lease', async () => {
    service.leaseSeconds = 2;
    provider.during = async ({ signal }) => never(signal);
    startAgent();
    service.ask('a');
    await until(() => provider.works.length === 1);
    service.goAway();
    await until(() => provider.works[0]!.signal.aborted);
    expect(provider.works[0]!.signal.reason).toMatchObject({ message: 'the lease expired' });
  });

  it('delivers its report after an outage shorter than the lease', async () => {
    provider.during = async () => {
      service.goAway();
    };
    startAgent();
    service.ask('a');
    await until(() => provider.machines.size === 1);
    await pause(1_000, AbortSignal.timeout(2_000));
    await service.arrive();
    await until(() => service.provisioned.length === 1);
    expect(provider.works).toHaveLength(1);
  });
});

describe('a server outage', () => {
  it('before registration is logged once, and work starts when it ends', async () => {
    service.goAway();
    startAgent();
    await pause(2_500, AbortSignal.timeout(5_000));
    expect(lines.filter((line) => line.includes('is unreachable'))).toHaveLength(1);
    expect(lines.length).toBeLessThan(4);
    await service.arrive();
    service.ask('a');
    await until(() => service.provisioned.length === 1);
  });
});

describe('stopping', () => {
  it('takes no new work, and finishes and reports work in flight', async () => {
    let finish = (): void => undefined;
    provider.during = () => new Promise<void>((resolve) => (finish = resolve));
    const agent = startAgent();
    service.ask('a');
    await until(() => provider.works.length === 1);
    const stopped = agent.stop();
    service.ask('b');
    finish();
    await stopped;
    expect(service.provisioned.map(({ requestId }) => requestId)).toEqual(['a']);
    expect(provider.works).toHaveLength(1);
  });

  it('aborts a hung provider after the drain timeout', async () => {
    provider.during = () => new Promise<void>(() => undefined);
    const agent = startAgent({ drainMs: 200 });
    service.ask('a');
    await until(() => provider.works.length === 1);
    const stopped = agent.stop();
    // Timers fire in order, however late, so this one follows the drain's and precedes the default's.
    await pause(400, new AbortController().signal);
    expect(provider.works[0]!.signal.aborted).toBe(true);
    await stopped;
    expect(service.failures).toEqual([]);
  });
});

describe('power', () => {
  const cycle = { requestId: 'r1', machineRef: 'vm', action: PowerAction.POWER_ACTION_CYCLE };
  const terms = { machineRef: 'vm', onlyIfStopped: true, keepDiskSeconds: 60 };
  let cycled: string[];
  function startWith(state: PowerControl['state']): void {
    cycled = [];
    provider.powerControl = {
      state,
      on: async () => undefined,
      cycle: async ({ machineRef }) => void cycled.push(machineRef),
    };
    startAgent();
  }

  it('drops an expired operation, and reports an error as unknown', async () => {
    const late = service.power.ask({ ...cycle, machineRef: 'late' }, 0);
    const state = service.power.ask(cycle);
    startWith(() => Promise.reject(new Error('not found')));
    await until(() => state() !== undefined);
    expect([cycled, state(), late()]).toEqual([['vm'], PowerState.POWER_STATE_UNSPECIFIED, undefined]);
  });

  it.each([
    ['running', false],
    ['unknown', false],
    ['stopped', true],
    ['absent', true],
  ] as const)(
    'a conditional deprovision of a machine that is %s destroys it: %s',
    async (state, isDestroyed) => {
      startWith(async () => state);
      service.ask('r1', Action.ACTION_DEPROVISION, terms);
      await until(() => service.outcomeOf('r1') !== undefined);
      expect(provider.works).toMatchObject(isDestroyed ? [{ request: terms }] : []);
      expect(service.failures).toMatchObject(isDestroyed ? [] : [{ retryable: true }]);
    },
  );

  it('checks the condition against a new listing when the provider has no power control', async () => {
    provider.machines.set('vm', { machineRef: 'vm', machineId: 'id', addresses: [] });
    startAgent();
    service.ask('r1', Action.ACTION_DEPROVISION, terms);
    await until(() => service.outcomeOf('r1') === 'failed');
    expect(provider.machines.delete('vm')).toBe(true);
    service.offerAgain('r1');
    await until(() => service.outcomeOf('r1') === 'deprovisioned');
  });

  it('removes expired disks at start, and logs a failure', async () => {
    provider.removeExpiredDisks = () => Promise.reject(new Error('read-only'));
    startAgent();
    await until(() => lines.join().includes('cannot remove expired disks'));
    expect(lines.join()).toContain('read-only');
  });
});
