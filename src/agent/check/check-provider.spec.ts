import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SimulatedDataCenter } from '../../simulator/simulated-data-center';
import { SimulatedProvider } from '../providers/simulated/simulated-provider';
import { ProviderCheck } from './check-provider';
import { CheckStage, type CheckLimits } from './check-stage';
import { LocalProviderService } from './local-provider-service';
import { PROMISE_NAMES, type PromiseName, type Verdict } from './promises';
import { OUTLASTED_SECONDS, SmallAgent, type Flaw, type Memory } from '../../../test/fakes/small-agent';
import { LocalAuthority } from './local-authority';
import { DAY_MS, HOUR_MS } from '../../domain/shared/units';
import { useIdleClock } from '../../../test/support/idle-clock';

/** Times on the idle clock, on which work takes no time. */
const LIMITS: CheckLimits = {
  callMs: 5_000,
  // A claim whose answer is lost holds its request until the lease of 60 seconds has ended.
  machineMs: 75_000,
  certificateMs: 5_000,
  leaseSeconds: 10,
  // The simulated outage lasts longer than the interval between any agent's calls.
  outageMs: 2_000,
  retryMs: 50,
};

const BREAKS: readonly (readonly [Flaw, PromiseName])[] = [
  ['speaks another version', 'join'],
  ['beats once', 'heartbeat'],
  ['never renews its certificate', 'certificate'],
  ['makes no machine', 'provision'],
  ['names its host for an address', 'description'],
  ['reports a machine that is not up', 'ready'],
  ['omits the data disk', 'data-disk'],
  ['tells another reference while it works', 'progress'],
  ['never renews a lease', 'lease'],
  ['goes on without its lease', 'fencing'],
  ['makes a machine for each attempt', 'one-machine'],
  ['gives up what it had begun', 'restart'],
  ['forgets who it is', 'identity'],
  ['forgets a machine', 'inventory'],
  ['reports the capacity of another failure domain', 'capacity'],
  ['keeps a released address', 'service-addresses'],
  ['drops its addresses without a list', 'service-addresses'],
  ['lists once', 'inventory-again'],
  ['fails without a code', 'failure'],
  ['ends with its server', 'outage'],
  ['lets the machine run', 'deprovision'],
  ['lists what is gone', 'deprovision'],
  ['misses what is gone', 'absent'],
  ['knows every field', 'newer'],
  ['reports a running machine as stopped', 'power-state'],
  ['cannot power-cycle', 'power-cycle'],
  ['ignores only_if_stopped', 'only-if-stopped'],
  ['never reports absent', 'power-absent'],
  ['renews the join of a running machine', 'rejoin'],
  ['never finishes an installation', 'installation'],
];

let dir: string;
let cloud: SimulatedDataCenter;

useIdleClock();

beforeAll(async () => {
  // TLS uses the real date, so each certificate spans it. The service enforces the expiry that it announces.
  jest.setSystemTime(Date.now() - HOUR_MS);
  const { signAgent } = LocalAuthority.prototype;
  jest.spyOn(LocalAuthority.prototype, 'signAgent').mockImplementation(async function (
    this: LocalAuthority,
    request,
    ttlMs,
  ) {
    const signed = await signAgent.call(this, request, DAY_MS);
    return signed && { ...signed, expiresAt: new Date(Date.now() + ttlMs) };
  });
  dir = mkdtempSync(path.join(tmpdir(), 'quorate-check-'));
  cloud = new SimulatedDataCenter({ stateDir: dir, token: 'token', latencyMs: 0, etcd: 'modelled' });
  await cloud.start();
});

afterAll(async () => {
  jest.restoreAllMocks();
  await cloud.stop();
  rmSync(dir, { recursive: true });
});

const leaseSecondsFor = (flaw?: Flaw): number =>
  flaw === undefined || flaw === 'never renews a lease' ? OUTLASTED_SECONDS : LIMITS.leaseSeconds;

async function check(site: string, flaw?: Flaw): Promise<Verdict[]> {
  const service = await LocalProviderService.create();
  await service.arrive();
  const provider = new SimulatedProvider({ url: cloud.url, token: 'token', site, pollMs: 10 });
  const memories: Record<string, Memory> = {};
  const start = (state: string): SmallAgent => {
    memories[state] ??= { begun: new Set(), made: new Map() };
    return new SmallAgent(service, provider, memories[state], flaw);
  };
  const limits = { ...LIMITS, leaseSeconds: leaseSecondsFor(flaw) };
  try {
    return await new ProviderCheck(new CheckStage(service, limits, start)).run();
  } finally {
    service.goAway();
  }
}

const broken = (verdicts: readonly Verdict[]) => verdicts.filter(({ is }) => is === 'broken');

it.concurrent('a conforming agent passes every check and leaves no machine', async () => {
  const verdicts = await check('sound');
  expect(verdicts.filter(({ is }) => is !== 'kept')).toEqual([]);
  expect(verdicts.map(({ promise }) => promise)).toEqual(PROMISE_NAMES);
  expect(cloud.list('sound')).toEqual([]);
});

/** Jest runs five of these at a time. They mostly wait. */
describe('an agent that', () => {
  it.concurrent(
    'has no power operations, capacity, service addresses or data disks skips their checks',
    async () => {
      expect((await check('plain', 'lists once')).filter(({ is }) => is === 'skipped')).toHaveLength(9);
    },
  );

  it.concurrent.each(BREAKS)('has the flaw %s fails only the check: %s', async (flaw, promise) => {
    const verdicts = await check(flaw.replace(/[ _]/g, '-'), flaw);
    const reasons = Object.fromEntries(broken(verdicts).map((one) => [one.promise, one.seen]));
    expect(reasons).toEqual({ [promise]: expect.any(String) });
  });
});

it('the list of flaws has one for each check, so every check can fail', () => {
  expect(new Set(BREAKS.map(([, promise]) => promise))).toEqual(new Set(PROMISE_NAMES));
});
