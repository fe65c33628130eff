/** One scenario for each outcome of the incidents that act against a safeguard, so that every run has them. */
import type { IncidentKind } from './incidents';
import type { NamedScenario } from './scenario';

const scenario = (name: string, kind: IncidentKind, luck: number): NamedScenario => ({
  name,
  scenario: {
    seed: 1,
    lagMs: 5_000,
    clusters: [{ size: 'm', workers: kind === 'blockUpgrade' ? 1 : 0 }],
    incidents: [{ at: 660_000, kind, luck }],
  },
});

export const SAFEGUARD_SCENARIOS: readonly NamedScenario[] = [
  scenario("An operator's restore of a healthy cluster is refused", 'staffRestore', 0.0001),
  scenario("A cluster recovers at about the time of an operator's restore", 'staffRestore', 0.0005),
  scenario('An operator restores a cluster that has lost its quorum', 'staffRestore', 0.0009),
  scenario('A machine responds again before its overridden power cycle', 'overridePowerCycle', 0.0001),
  scenario('An overridden power cycle brings a hung voter back', 'overridePowerCycle', 0.0009),
  scenario("A disruption budget blocks the platform's upgrade until it is relaxed", 'blockUpgrade', 0.0009),
  scenario("An operator's retry of the platform's upgrade waits for the window", 'staffRetry', 0.00027),
  scenario("An operator retries the tenant's upgrade after a rollback", 'staffRetry', 0.0009),
  scenario('Every ordinary probe times out for 18 minutes, because the servers lag', 'slowServers', 0.9007),
  {
    name: 'A replacement succeeded although a restore had reused its machine',
    scenario: {
      seed: 8_100_496,
      lagMs: 30_000,
      clusters: [{ size: 'xl', workers: 0 }],
      incidents: [
        { at: 676_985, kind: 'moveToEmptyProvider', luck: 0.3454417765606195 },
        { at: 859_420, kind: 'replaceWithoutProvider', luck: 0.831587148597464 },
      ],
    },
  },
  {
    name: 'A member hangs while every ordinary probe times out, because the servers lag',
    scenario: {
      seed: 1,
      lagMs: 5_000,
      clusters: [{ size: 'm', workers: 0 }],
      incidents: [
        { at: 660_000, kind: 'slowServers', luck: 0.9007 },
        { at: 700_000, kind: 'hangMachine', luck: 0.1 },
      ],
    },
  },
  {
    name: 'A creation waits 36 minutes in the queue',
    scenario: {
      seed: 1,
      lagMs: 5_000,
      clusters: [{ size: 'm', workers: 1 }],
      incidents: [{ at: 5_000, kind: 'fullQueue', luck: 0.9 }],
    },
  },
  scenario("A pool's class changes", 'rollPool', 0.00001),
  scenario('A pool gives way to another, against a budget', 'rollPool', 0.0007),
  scenario("A pool's class changes without a surge, against a budget", 'rollPool', 0.0008),
  {
    name: 'A pool with data disks changes its class against a budget, and is then emptied',
    scenario: {
      seed: 8401,
      lagMs: 5_000,
      dataDisks: true,
      clusters: [{ size: 'xs', workers: 3 }],
      incidents: [
        { at: 300_000, kind: 'rollPool', luck: 0.0006 },
        { at: 1_500_000, kind: 'scaleWorkers', luck: 0.0001 },
      ],
    },
  },
];
