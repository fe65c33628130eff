/** Short runs that produce many kinds of waits, halts, events and failures. */
import type { IncidentKind } from '../incidents';
import { FAILING_UPGRADE } from '../outcomes/outcome-scenarios';
import type { Scenario } from '../scenario';
import type { NewCluster } from '../universe/orders';

const MINUTE = 60_000;

const scenario = (cluster: NewCluster, ...incidents: [minute: number, kind: IncidentKind][]): Scenario => ({
  seed: 1,
  lagMs: 60_000,
  clusters: [cluster],
  incidents: incidents.map(([minute, kind]) => ({ at: minute * MINUTE, kind, luck: 0.5 })),
});

export const WITHOUT_FAULTS = scenario({ size: 'xs', workers: 0 });

export const WORDING_SCENARIOS = {
  'a failed upgrade': FAILING_UPGRADE.scenario,
  'a rejected config, a pause and a CA rotation': scenario(
    { size: 'xs', workers: 1 },
    [5, 'badConfig'],
    [8, 'pause'],
    [10, 'rotateCa'],
  ),
  'a hung machine while its provider is offline': scenario(
    { size: 's', workers: 1 },
    [6, 'hangMachine'],
    [10, 'providerAway'],
  ),
  'a blocked drain and the restore of a lost control plane': scenario(
    { size: 'xs', workers: 2 },
    [6, 'blockUpgrade'],
    [15, 'loseControlPlane'],
  ),
} as const satisfies Readonly<Record<string, Scenario>>;
