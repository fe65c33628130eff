/** Adds a worker's removal to a scenario, mostly with something that holds it, and what happens while it waits. */
import type { Incident, IncidentKind } from '../incidents';
import type { Scenario } from '../scenario';
import { SeededRandom } from '../universe/seeded-random';
import { POOL_SIZE } from './departure-incidents';

const MINUTE = 60_000;

/** Each way to begin a removal, with a way to withdraw it. */
const REMOVALS = [
  ['scaleDown', 'scaleBack'],
  ['changeClass', 'changeClass'],
  ['replaceWorker', 'protectWorker'],
  ['replaceWorker', 'lockWorker'],
] as const;

const MEANWHILE: readonly IncidentKind[] = [
  ...new Set(REMOVALS.flat()),
  'forceDeleteWorker',
  'cutWorkerPower',
  'loseWorkerPower',
  'replaceControlPlaneMachine',
  'rotateCa',
  'move',
  'hangMachine',
];

export function withDepartures(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 6_000_003);
  const start = random.between(7 * MINUTE, 20 * MINUTE);
  const after = (ms: number, kind: IncidentKind): Incident => ({
    at: start + Math.round(ms),
    kind,
    luck: random.roll(),
  });
  const [begin, withdraw] = random.pick(REMOVALS) ?? REMOVALS[0];
  const incidents = [
    ...(random.chance(0.65) ? [after(-MINUTE, 'guardPods')] : []),
    ...(random.chance(0.35) ? [after(-MINUTE, 'failHealthCheck')] : []),
    after(0, begin),
    // Many withdrawals come early, and so race the successor or the wipe.
    ...(random.chance(0.55) ? [after(random.roll() ** 3 * 15 * MINUTE, withdraw)] : []),
    ...Array.from({ length: random.between(1, 4) }, () =>
      after(random.between(0, 15 * MINUTE), random.pick(MEANWHILE) ?? 'rotateCa'),
    ),
  ];
  return {
    ...scenario,
    ...(random.chance(0.6) && { dataDisks: true }),
    clusters: scenario.clusters.map((cluster, index) =>
      index === 0 ? { ...cluster, workers: POOL_SIZE } : cluster,
    ),
    incidents: [...scenario.incidents, ...incidents].sort((a, b) => a.at - b.at),
  };
}
