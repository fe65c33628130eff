/** Reports failed volumes. They make no machine unready, but they halt the replacement of workers that have them. */
import type { ConditionDraft } from '../../shared/condition';
import { firstFew } from '../../shared/first-few';
import type { Contribution, StuckObject } from '../model/cluster-plan';
import { activeMachines, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { describeVolumes } from '../observe/health/describe-waits';
import { lackingVolumes } from '../observe/supply/observe-turnover';
import { TENANT_COMMANDS } from './advised-commands';
import { tenantActs } from './remedies';
import { adviseReplacement } from './stuck-advice';

export const VOLUME_FAILED = 'VolumeFailed';
export const VOLUMES_UNKNOWN = 'VolumesUnknown';

export const volumesCondition = (message: string): ConditionDraft => ({
  type: 'VolumesReady',
  status: 'False',
  reason: VOLUME_FAILED,
  message,
});

/** The cluster has the condition only while a volume has failed. */
export function volumeConditions(snapshot: ClusterSnapshot): ConditionDraft[] {
  const failures = activeMachines(snapshot).flatMap((machine) => {
    const words = describeVolumes(snapshot, machine);
    return words === undefined ? [] : `${machine.hostname}: ${words}`;
  });
  return failures.length === 0 ? [] : [volumesCondition(firstFew(failures))];
}

const haltingWorkers = (snapshot: ClusterSnapshot): MachineView[] =>
  snapshot.sets.filter(({ role }) => role === 'worker').flatMap((set) => lackingVolumes(snapshot, set));

const describeHalt = (snapshot: ClusterSnapshot, machine: MachineView): string =>
  `${describeVolumes(snapshot, machine) ?? 'its volumes could not be listed'}, so no old worker leaves for it`;

export const explainVolumes = (snapshot: ClusterSnapshot): Contribution => ({
  steps: [],
  waiting: haltingWorkers(snapshot).map((m) => ({ on: m.hostname, message: describeHalt(snapshot, m) })),
});

export function stuckVolumes(snapshot: ClusterSnapshot): StuckObject[] {
  return (snapshot.cluster.deleteRequestedAt === undefined ? haltingWorkers(snapshot) : []).flatMap(
    (machine) => {
      const { hostname: name, facts, history, firstSeenAt } = machine;
      const base = {
        kind: 'Machine',
        name,
        message: describeHalt(snapshot, machine),
        forceable: false,
      } as const;
      if (facts?.failedVolumes !== undefined) {
        const fix =
          "Choose a class that can hold the volume, or correct or remove the volume's patch, and run:";
        const since = history.healthyAt ?? firstSeenAt;
        return { ...base, waitsFor: VOLUME_FAILED, since, ...tenantActs(fix, TENANT_COMMANDS.sync()) };
      }
      const outage = history.outages?.volumes;
      const fix = 'Find out why Talos does not list its volumes.';
      return outage?.confirmed === true
        ? {
            ...base,
            waitsFor: VOLUMES_UNKNOWN,
            since: outage.since,
            ...adviseReplacement(snapshot, machine, fix),
          }
        : [];
    },
  );
}
