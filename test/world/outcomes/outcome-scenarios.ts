/** Replacements in which Quorate once gave up a working machine, or tried for ever. */
import type { ReplacementCase } from '../replacements/replace-under-fault';
import { WAYS } from '../replacements/ways';
import type { Incident, NamedScenario } from '../scenario';

const MINUTE = 60_000;

const replacing = (name: string, replacement: ReplacementCase, ...incidents: Incident[]): NamedScenario => ({
  name,
  scenario: { seed: 1, lagMs: 30_000, clusters: [WAYS[replacement.way].cluster], incidents, replacement },
});

const badUpgrade = (kind: 'apiServer' | 'scheduler'): ReplacementCase => ({
  way: 'an upgrade',
  phase: 'voter',
  fault: { of: 'release', kind },
});

/** With this luck, `resize` chooses the size m. */
const TO_M = { kind: 'resize', luck: 0.5 / 997 } as const;

export const FAILING_RESIZE = replacing('A resize to a failing release never halted', {
  ...badUpgrade('apiServer'),
  way: 'a resize to s',
});

export const OUTCOME_SCENARIOS: readonly NamedScenario[] = [
  replacing(
    'A patch release came with a flag that crashed the controller manager, and the old machine was wiped',
    {
      way: 'an upgrade',
      phase: 'voter',
      fault: { of: 'patch', kind: 'controllerManager' },
    },
  ),
  replacing("A release whose scheduler did not start took the old machine's place", badUpgrade('scheduler')),
  replacing('Protecting a dead worker wiped its successor', {
    way: "a worker's requested replacement",
    phase: 'installing',
    fault: { of: 'old', kind: 'breaks' },
    command: { kind: 'protectWorker', luck: 0 },
  }),
  replacing(
    'A retry without room rebooted the only machine into the release that had failed',
    badUpgrade('apiServer'),
    { at: 29 * MINUTE, kind: 'fillProvider', luck: 0.9 / 997 },
    { at: 30 * MINUTE, kind: 'retryUpgrade', luck: 0 },
  ),
  replacing('A rebuild used the release that had failed', badUpgrade('apiServer'), {
    at: 30 * MINUTE,
    kind: 'loseControlPlane',
    luck: 0,
  }),
  replacing('A resize to m turned the recovery from the other voter off', {
    way: 'an upgrade',
    phase: 'released',
    fault: { of: 'successor', kind: 'destroyed' },
    command: TO_M,
  }),
  replacing('Protecting the failing new machine condemned the old one', {
    ...badUpgrade('apiServer'),
    command: { kind: 'protectMachine', luck: 0.9005 / 997 },
  }),
  replacing('Protecting the old machine rebooted it into the release of its failing successor', {
    ...badUpgrade('apiServer'),
    command: { kind: 'protectMachine', luck: 0.9008 / 997 },
  }),
  FAILING_RESIZE,
];
