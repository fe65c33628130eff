/** The enumerated replacements, and each single event in each phase of an upgrade by replacement. */
import { LEADER_CRASH_CASES } from '../outcomes/leader-crash-scenarios';
import type { NamedScenario } from '../scenario';
import { EVENT_NAMES, luckOf, PHASES, type EventName, type Phase } from './patch-by-replacement';
import { enumerateCases } from './enumerate-cases';

/** All other clusters must recover by themselves. docs/how-to/remediation.md lists these cases. */
const NEEDS_A_PERSON: Partial<Record<Phase, readonly EventName[]>> = {
  installing: ['the new machine stops for good'],
  learner: [
    'the old machine is destroyed',
    'the old machine stops for good',
    'the new machine stops for good',
  ],
  left: ['the old machine hangs', 'the old machine stops', 'the old machine stops for good'],
};

function scenarioOf(phase: Phase, event: EventName): NamedScenario {
  const seed = PHASES.indexOf(phase) + EVENT_NAMES.indexOf(event);
  return {
    name: `In the phase "${phase}" of an upgrade by replacement, ${event}`,
    scenario: {
      seed,
      lagMs: 30_000,
      clusters: [{ size: 'xs', workers: 0, isHidden: seed % 2 === 0 }],
      incidents: [{ at: 360_000, kind: 'patchByReplacement', luck: luckOf(phase, event) }],
      isUnattended: NEEDS_A_PERSON[phase]?.includes(event) !== true,
    },
  };
}

const CASES = enumerateCases();

const SINGLE_EVENTS = PHASES.flatMap((phase) =>
  EVENT_NAMES.filter((event) => phase !== 'requested' || !event.startsWith('the new machine')).map((event) =>
    scenarioOf(phase, event),
  ),
);

/** The single events come first, because the stage `world` runs only the first cases. */
export const ALL_REPLACEMENT_SCENARIOS: readonly NamedScenario[] = [
  ...SINGLE_EVENTS,
  ...CASES,
  ...LEADER_CRASH_CASES,
];

/** A prime, so that the sample has every command and every way. */
const SAMPLE_STEP = 173;

/** The sample that runs with the regression scenarios. */
export const REPLACEMENT_SCENARIOS: readonly NamedScenario[] = [
  scenarioOf('requested', 'new API servers start late'),
  scenarioOf('voter', 'the new machine is destroyed'),
  scenarioOf('voter', 'the new machine hangs'),
  scenarioOf('installing', 'the version is raised again'),
  ...CASES.filter((_, index) => index % SAMPLE_STEP === 0),
];
