/** Draws runs around one staged rollout over the clusters of two tenants. */
import type { Incident, IncidentKind } from '../incidents';
import type { NamedScenario } from '../scenario';
import { BREAKAGES } from '../universe/breakages';
import { SeededRandom } from '../universe/seeded-random';
import { ROLLOUT_AT_MS, type RolloutCase } from './roll-out';

const MINUTE = 60_000;
const KINDS = ['config', 'patch', 'versions'] as const;

/** What a tenant can do to its own clusters. */
const TENANT_ACTS: readonly IncidentKind[] = [
  'badConfig',
  'badPatch',
  'leaderPatch',
  'changeConfig',
  'changeTalos',
  'changeKubernetes',
  'resize',
  'scaleWorkers',
  'replace',
  'restore',
  'rotateCa',
  'pause',
  'holdUpgrade',
  'abortUpgrade',
  'protectMachine',
  'delete',
  'guardPods',
  'failHealthCheck',
  'fillEtcd',
  'blockControlPlaneNodes',
];
/** Faults of Quorate's own servers. They harm no machine, so they must halt no good rollout. */
const SERVER_FAULTS: readonly IncidentKind[] = [
  'deaths',
  'freezes',
  'conflicts',
  'lostAnswers',
  'slowCalls',
  'freeze',
];
const MACHINE_FAULTS: readonly IncidentKind[] = [
  'destroyMachine',
  'rebootMachine',
  'cutFromPlatform',
  'providerAway',
];

export function drawRollouts(first: number, count: number): NamedScenario[] {
  return Array.from({ length: count }, (_, index) => {
    const seed = first + index;
    const random = new SeededRandom(seed);
    const draw = (kinds: readonly IncidentKind[], least: number, from = 0): Incident[] =>
      Array.from({ length: random.between(least, 3) }, () => ({
        at: from + random.between(0, random.chance(0.6) ? MINUTE : 20 * MINUTE),
        kind: random.pick(kinds)!,
        luck: random.roll(),
      })).sort((a, b) => a.at - b.at);
    // Six seeds in a row have each kind once with a good change and once with a bad one.
    const kind = KINDS[seed % KINDS.length]!;
    const isBad = seed % 2 === 0;
    const incidents = draw(isBad ? [...SERVER_FAULTS, ...MACHINE_FAULTS] : SERVER_FAULTS, 0, ROLLOUT_AT_MS);
    const canaries = 1 + incidents.filter((one) => MACHINE_FAULTS.includes(one.kind)).length;
    const isOrdered = seed % 4 < 2;
    const rollout: RolloutCase = isBad
      ? { kind, isOrdered, canaries, breakage: random.pick([...BREAKAGES, 'leader'] as const)! }
      : { kind, isOrdered, tenantActs: draw(TENANT_ACTS, 1) };
    const clusters = [
      { size: random.pick(['xs', 'm'])!, workers: random.between(0, 1) },
      { size: 'xs', workers: 0 },
      { size: 'xs', workers: 0 },
      { size: 'xs', workers: 0 },
    ];
    const name = `rollout ${seed}: a ${isBad ? 'bad' : 'good'} ${kind} rollout`;
    return { name, scenario: { seed, lagMs: 30_000, clusters, incidents, rollout } };
  });
}
