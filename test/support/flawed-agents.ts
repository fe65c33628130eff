/** Runs the provider check against small agents, each of which may have one flaw. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SimulatedDataCenter } from '../../src/simulator/simulated-data-center';
import { SimulatedProvider } from '../../src/agent/providers/simulated/simulated-provider';
import { ProviderCheck } from '../../src/agent/check/check-provider';
import { CheckStage, type CheckLimits } from '../../src/agent/check/check-stage';
import { LocalProviderService } from '../../src/agent/check/local-provider-service';
import type { PromiseName, Verdict } from '../../src/agent/check/promises';
import { OUTLASTED_SECONDS, SmallAgent, type Flaw, type Memory } from '../fakes/small-agent';
import { LocalAuthority } from '../../src/agent/check/local-authority';
import { DAY_MS, HOUR_MS } from '../../src/domain/shared/units';
import { useIdleClock } from './idle-clock';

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

/** Each flaw of an agent, with the check that finds it. */
export const BREAKS: readonly (readonly [Flaw, PromiseName])[] = [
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

/** Runs a simulator for the enclosing file, and returns a function that gets it. */
export function useSimulator(): () => SimulatedDataCenter {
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
  return () => cloud;
}

const leaseSecondsFor = (flaw?: Flaw): number =>
  flaw === undefined || flaw === 'never renews a lease' ? OUTLASTED_SECONDS : LIMITS.leaseSeconds;

export async function check(site: string, flaw?: Flaw): Promise<Verdict[]> {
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

/** What each failed check has seen of an agent with this flaw. */
export async function failuresOf(flaw: Flaw): Promise<object> {
  const verdicts = await check(flaw.replace(/[ _]/g, '-'), flaw);
  return Object.fromEntries(
    verdicts.filter(({ is }) => is === 'broken').map((one) => [one.promise, one.seen]),
  );
}
