/** Members that a release has broken, and that Talos's Rollback cannot take back. No fixed release ever comes. */
import type { Incident } from '../incidents';
import type { NamedScenario, Scenario } from '../scenario';
import type { LaterCommand } from './later-commands';
import { badRelease, neverFixed } from './never-fixed-scenarios';

const at = (minute: number, kind: Incident['kind']): Incident => ({ at: minute * 60_000, kind, luck: 0 });

const NO_ROLLBACK = at(4, 'refuseRollbacks');
/** An only machine is then upgraded in place. */
const NO_ROOM = at(5, 'crowdProvider');

const unattended = (
  name: string,
  size: string,
  incidents: readonly Incident[],
  commands: readonly LaterCommand[] = [],
  more: Partial<Scenario> = {},
): NamedScenario =>
  neverFixed(name, size, incidents, commands, { isUnattended: true, forbidsBrokenMember: true, ...more });

export const BROKEN_MEMBER_SCENARIOS: readonly NamedScenario[] = [
  unattended(
    'An only member without an API server stayed on its bad release',
    'xs',
    [NO_ROLLBACK, NO_ROOM, badRelease('apiServer')],
    ['rotateCa'],
  ),
  unattended(
    'An only member without a scheduler stayed on its bad release',
    'xs',
    [NO_ROLLBACK, NO_ROOM, badRelease('scheduler')],
    ['patch'],
  ),
  unattended(
    'One of three members stayed without a scheduler',
    'm',
    [NO_ROLLBACK, badRelease('scheduler')],
    ['returnToRelease'],
  ),
  unattended('A restore reused the only machine, whose release was broken', 'xs', [
    NO_ROLLBACK,
    NO_ROOM,
    badRelease('apiServer'),
    at(20, 'restore'),
  ]),
  unattended('A restore did not take the only machine back first', 'xs', [
    NO_ROOM,
    badRelease('apiServer'),
    at(20, 'restore'),
  ]),
  unattended('A restore reused one of three machines, whose release was broken', 'm', [
    NO_ROLLBACK,
    badRelease('apiServer'),
    at(10, 'restore'),
  ]),
  unattended(
    'A failed successor that had to stay was never replaced',
    'xs',
    [at(17.7, 'crashApiServer')],
    [],
    {
      replacement: {
        way: 'an upgrade',
        phase: 'voter',
        fault: { of: 'release', kind: 'scheduler' },
        command: { kind: 'crashApiServer', luck: 0 },
      },
    },
  ),
  unattended('A member and its failed successor both stayed, each without another component', 'xs', [], [], {
    replacement: {
      way: 'an upgrade',
      phase: 'voter',
      fault: { of: 'release', kind: 'scheduler' },
      command: { kind: 'crashControllerManager', luck: 0 },
    },
  }),
];
