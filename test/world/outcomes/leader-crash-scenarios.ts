/** A release or a patch with which the controller manager is ready as a standby, and crashes once it leads. */
import { SIMULATED_COMMANDS } from '../command-actions';
import type { IncidentKind } from '../incidents';
import { scenarioOfCase } from '../replacements/enumerate-cases';
import { WAYS, type Way, type WayName } from '../replacements/ways';
import type { NamedScenario } from '../scenario';
import { SeededRandom } from '../universe/seeded-random';

const CHANGES = ['release', 'patch'] as const;

/** A repair leaves three members, on which the change is then made in place. */
const WAYS_OF_CHANGE: readonly WayName[] = ['an upgrade', 'a resize to m', "a member's repair"];

const UNDISTURBED: readonly NamedScenario[] = WAYS_OF_CHANGE.flatMap((way) =>
  CHANGES.map((of) => ({
    name: `A ${of} that crashed only the leading controller manager passed ${way}`,
    scenario: {
      seed: 1,
      lagMs: 30_000,
      clusters: [WAYS[way].cluster],
      incidents: [],
      replacement: { way, phase: 'voter', fault: { of, kind: 'leader' } },
    },
  })),
);

export const LEADER_CRASH_SCENARIOS: readonly NamedScenario[] = [
  ...UNDISTURBED,
  {
    name: 'A member took such a patch during an outage, and a resize spread it to untried successors',
    scenario: {
      seed: 100038,
      lagMs: 60000,
      clusters: [{ size: 'm', workers: 0, isHidden: true }],
      incidents: [],
      replacement: {
        way: 'a resize of three members',
        phase: 'requested',
        fault: { of: 'patch', kind: 'leader' },
        command: { kind: 'overridePowerCycle', luck: 0.11872799368575215 },
      },
    },
  },
];

/** Above the seeds of the other enumerated cases. */
const FIRST_SEED = 100_001;
const COMMANDS: readonly IncidentKind[] = Object.values(SIMULATED_COMMANDS).flat();

/** Each way to replace a member, in each phase, with one drawn command. */
export const LEADER_CRASH_CASES: readonly NamedScenario[] = (Object.entries(WAYS) as [WayName, Way][])
  .filter(([, { role }]) => role === 'control-plane')
  .flatMap(([way, { phases }]) => phases.flatMap((phase) => CHANGES.map((of) => ({ way, phase, of }))))
  .map(({ way, phase, of }, index) => {
    const random = new SeededRandom(FIRST_SEED + index);
    const kind = random.pick(COMMANDS);
    const command = kind && { command: { kind, luck: random.roll() } };
    return scenarioOfCase({ way, phase, fault: { of, kind: 'leader' }, ...command }, FIRST_SEED + index);
  });
