/** Replacements in which Quorate once gave up a working machine, or tried for ever. */
import type { ReplacementCase } from '../replacements/replace-under-fault';
import { WAYS } from '../replacements/ways';
import type { Incident } from '../incidents';
import type { NamedScenario } from '../scenario';
import { LEADER_CRASH_SCENARIOS } from './leader-crash-scenarios';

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

export const FAILING_UPGRADE = replacing(
  "An upgrade's new machine has no API server",
  badUpgrade('apiServer'),
);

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
  FAILING_UPGRADE,
  ...LEADER_CRASH_SCENARIOS,
  replacing('A resize to a failing release never halted', {
    ...badUpgrade('apiServer'),
    way: 'a resize to s',
  }),
  {
    name: 'The restore after a lost site brought a bad release to every member',
    scenario: {
      seed: 959,
      lagMs: 60000,
      clusters: [{ size: 'xs', workers: 0, isHidden: false }],
      incidents: [],
      replacement: {
        way: 'a resize to m',
        phase: 'requested',
        fault: { of: 'release', kind: 'apiServer' },
        command: { kind: 'loseSite', luck: 0.35218723490834236 },
      },
    },
  },
  {
    name: 'A member that was upgraded in place was given up like a new machine',
    scenario: {
      seed: 1658,
      lagMs: 60000,
      clusters: [{ size: 'm', workers: 0, isHidden: true }],
      incidents: [],
      replacement: {
        way: 'a resize of three members',
        phase: 'voter',
        fault: { of: 'release', kind: 'controllerManager' },
        command: { kind: 'moveToEmptyProvider', luck: 0.7271729283966124 },
      },
    },
  },
  {
    name: 'A resize to m, just after a successor had taken over, left two voters for ever',
    scenario: {
      seed: 23,
      lagMs: 30000,
      clusters: [{ size: 'xs', workers: 0, isHidden: false }],
      incidents: [{ at: 360000, kind: 'patchByReplacement', luck: 0.8291925465838509 }],
      isUnattended: true,
    },
  },
  {
    name: 'A pool at its quota got no successor for a draining worker',
    scenario: {
      seed: 360,
      lagMs: 60000,
      clusters: [{ size: 'xs', workers: 0, isHidden: true }],
      incidents: [],
      replacement: {
        way: 'an upgrade',
        phase: 'released',
        fault: { of: 'release', kind: 'boot' },
        command: { kind: 'rollAtQuota', luck: 0.5717051490209997 },
      },
    },
  },
  {
    name: 'A restored machine got a bad patch without a rollback',
    scenario: {
      seed: 3200428,
      lagMs: 60000,
      clusters: [{ size: 'xs', workers: 0, isHidden: false }],
      incidents: [
        { at: 302034, kind: 'badPatch', luck: 0.1483235761988908 },
        { at: 629024, kind: 'patchByReplacement', luck: 0.5796348680742085 },
        { at: 798782, kind: 'restore', luck: 0.4177151743788272 },
        { at: 928950, kind: 'changeConfig', luck: 0.6472251231316477 },
      ],
      dataDisks: true,
    },
  },
  {
    name: 'A data disk was given up whose health check Quorate could not see fail',
    scenario: {
      seed: 3300024,
      lagMs: 60000,
      clusters: [{ size: 'xs', workers: 2 }],
      incidents: [
        { at: 626995, kind: 'isolatePlatform', luck: 0.2 },
        { at: 827576, kind: 'failHealthCheck', luck: 0.28 },
        { at: 887576, kind: 'scaleDown', luck: 0.39 },
        { at: 1165737, kind: 'loseWorkerPower', luck: 0.22 },
      ],
      dataDisks: true,
    },
  },
  {
    name: 'A patch that was synced during a rebuild became a last good one',
    scenario: {
      seed: 3300737,
      lagMs: 60000,
      clusters: [{ size: 'xs', workers: 0 }],
      incidents: [
        { at: 729000, kind: 'hostOutage', luck: 0.4408940118737519 },
        { at: 766000, kind: 'restoreOldThenLose', luck: 0.5917329546064138 },
        { at: 791000, kind: 'badPatch', luck: 0.4039482153020799 },
        { at: 1060000, kind: 'changeKubernetes', luck: 0.021074313670396805 },
      ],
    },
  },
  {
    name: "A rebuild took the template's Kubernetes version, and so a bad Talos release",
    scenario: {
      seed: 3400231,
      lagMs: 60000,
      clusters: [{ size: 'xs', workers: 0 }],
      incidents: [
        { at: 323031, kind: 'fillProvider', luck: 0.9994 },
        { at: 815102, kind: 'changeTalos', luck: 0.9757 },
        { at: 840773, kind: 'changeKubernetes', luck: 0.6798 },
        { at: 909052, kind: 'badRelease', luck: 0.9409 },
        { at: 909053, kind: 'resize', luck: 0.4642 },
        { at: 992886, kind: 'loseControlPlane', luck: 0.0745 },
      ],
    },
  },
  {
    name: 'A restore, a CA rotation and an upgrade each waited for the next',
    scenario: {
      seed: 3400575,
      lagMs: 60000,
      clusters: [{ size: 'm', workers: 0 }],
      incidents: [
        { at: 15330, kind: 'changeTalos', luck: 0.6261483689304441 },
        { at: 60979, kind: 'move', luck: 0.793175712460652 },
        { at: 155451, kind: 'resize', luck: 0.7802555032540113 },
        { at: 186859, kind: 'changeTalos', luck: 0.9150001218076795 },
        { at: 399262, kind: 'blockUpgrade', luck: 0.47322089271619916 },
        { at: 420570, kind: 'rotateCa', luck: 0.3841210436075926 },
        { at: 564250, kind: 'platformMaintenance', luck: 0.38023245451040566 },
        { at: 578192, kind: 'fillProvider', luck: 0.5542333158664405 },
        { at: 626088, kind: 'rotateCa', luck: 0.49487712047994137 },
        { at: 911465, kind: 'resize', luck: 0.037192761432379484 },
        { at: 983355, kind: 'loseSite', luck: 0.15897845826111734 },
        { at: 1271087, kind: 'changeTalos', luck: 0.48185171000659466 },
        { at: 1390966, kind: 'retryUpgrade', luck: 0.12384345754981041 },
      ],
    },
  },
];
