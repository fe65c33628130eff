/** Bad releases and patches that nobody corrects. */
import type { Incident } from '../incidents';
import type { NamedScenario, Scenario } from '../scenario';
import { BREAKAGES } from '../universe/breakages';
import type { LaterCommand } from './later-commands';

type Breakage = (typeof BREAKAGES)[number];

const MINUTE = 60_000;

/** In a run with one cluster, `toCluster` hands 997 times the luck on. */
const choosing = (breakage: Breakage): number => (BREAKAGES.indexOf(breakage) + 0.5) / BREAKAGES.length / 997;

export const badRelease = (breakage: Breakage): Incident => ({
  at: 6 * MINUTE,
  kind: 'badRelease',
  luck: choosing(breakage),
});

/** With this luck, nothing else happens to the cluster. */
const FULL_PROVIDER: Incident = { at: 5 * MINUTE, kind: 'fillProvider', luck: 0.9 / 997 };

export const neverFixed = (
  name: string,
  size: string,
  incidents: readonly Incident[],
  commands: readonly LaterCommand[],
  more: Partial<Scenario> = {},
): NamedScenario => ({
  name,
  scenario: {
    seed: 1,
    lagMs: 60_000,
    clusters: [{ size, workers: 0 }],
    incidents,
    neverFixed: commands,
    ...more,
  },
});

export const NEVER_FIXED_SCENARIOS: readonly NamedScenario[] = [
  neverFixed(
    'After a halted Talos upgrade, a sync succeeded and changed nothing',
    'xs',
    [badRelease('scheduler')],
    ['patch'],
  ),
  neverFixed(
    'After an aborted Talos upgrade, a sync succeeded and changed nothing',
    'xs',
    [badRelease('scheduler'), { at: 6 * MINUTE + 5_000, kind: 'abortUpgrade', luck: 0 }],
    ['patch'],
  ),
  neverFixed(
    'A failed release that no machine ran blocked a CA rotation',
    'xs',
    [badRelease('scheduler')],
    ['rotateCa'],
  ),
  neverFixed(
    'A template could not return to the release that every machine ran',
    'xs',
    [badRelease('scheduler')],
    ['returnToRelease'],
  ),
  neverFixed(
    'A failed release that no machine ran blocked a Kubernetes upgrade',
    'xs',
    [badRelease('scheduler')],
    ['upgradeKubernetes'],
  ),
  neverFixed(
    'A full provider and a bad release ended a cluster, and the advised restore wiped it in vain',
    'xs',
    [FULL_PROVIDER, badRelease('apiServer')],
    [],
  ),
  neverFixed(
    'A retry installed a withdrawn release',
    'm',
    [
      badRelease('boot'),
      { at: 12 * MINUTE, kind: 'withdrawRelease', luck: 0 },
      { at: 18 * MINUTE, kind: 'retryUpgrade', luck: 0 },
    ],
    [],
  ),
  neverFixed(
    'The advised retry erased the halt of a member that stayed broken',
    'm',
    [badRelease('scheduler')],
    ['advisedRetry'],
  ),
  neverFixed('A failed successor replaced a machine that needed only a reboot', 'xs', [], [], {
    replacement: {
      way: 'an upgrade',
      phase: 'voter',
      fault: { of: 'release', kind: 'scheduler' },
      command: { kind: 'crashApiServer', luck: 0 },
    },
  }),
  neverFixed(
    'A patch that was rolled back blocked a CA rotation',
    'xs',
    [{ at: 6 * MINUTE, kind: 'badPatch', luck: choosing('scheduler') }],
    ['rotateCa', 'patch'],
  ),
  neverFixed(
    "A bad patch that arrived with a rotation's phase held that rotation for ever",
    'm',
    [
      { at: 6 * MINUTE, kind: 'rotateCa', luck: 0 },
      { at: 6 * MINUTE + 15_000, kind: 'badPatch', luck: choosing('scheduler') },
    ],
    ['patch'],
  ),
];
