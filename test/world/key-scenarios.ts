/** A rotation of every key, and what may meet its phases, its hour of overlap and its end. */
import type { IncidentKind } from './incidents';
import type { NamedScenario } from './scenario';

const MINUTE = 60_000;

function rotating(
  name: string,
  size: string,
  others: readonly (readonly [minute: number, kind: IncidentKind])[],
): NamedScenario {
  const incidents = [[8, 'rotateKeys'] as const, ...others].map(([minute, kind]) => ({
    at: minute * MINUTE,
    kind,
    luck: 0,
  }));
  const clusters = [{ size, workers: 1, talosVersion: '1.14.7', konnectivity: true }];
  return { name: `A new signing key ${name}`, scenario: { seed: 1, lagMs: 60_000, clusters, incidents } };
}

export const KEY_SCENARIOS: readonly NamedScenario[] = [
  rotating('is kept by a restore of a backup from before it', 'xs', [[100, 'restoreOldThenLose']]),
  rotating('meets a restore before the switch, and one after it', 'xs', [
    [9, 'restore'],
    [40, 'restore'],
  ]),
  rotating('meets a move and a lost member', 'm', [
    [10, 'move'],
    [45, 'destroyMachine'],
  ]),
  rotating('meets a halted config and a crash of the server', 'm', [
    [9, 'deaths'],
    [12, 'badConfig'],
  ]),
];
