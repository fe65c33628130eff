/** A release or a patch with which the controller manager is ready as a standby, and crashes once it leads. */
import { WAYS, type WayName } from '../replacements/ways';
import type { NamedScenario } from '../scenario';

/** A repair leaves three members, on which the change is then made in place. */
const WAYS_OF_CHANGE: readonly WayName[] = ['an upgrade', 'a resize to m', "a member's repair"];

export const LEADER_CRASH_SCENARIOS: readonly NamedScenario[] = WAYS_OF_CHANGE.flatMap((way) =>
  (['release', 'patch'] as const).map((of) => ({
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
