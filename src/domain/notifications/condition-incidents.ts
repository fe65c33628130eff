/** The incidents that last as long as a cluster has a condition with a certain reason. */
import type { ConditionDraft } from '../shared/condition';
import type { ConditionReason } from '../shared/condition-names';
import type { EventDraft } from '../shared/event-draft';

interface ConditionIncident {
  /** The reason of both the condition and the event that opens the incident. */
  readonly opened: ConditionReason;
  readonly ended: string;
  /** The message of the end, if the cluster no longer has a condition of that type. */
  readonly withoutCondition: string;
}

export const BACKUP_EVENTS: ConditionIncident = {
  opened: 'BackupMissed',
  ended: 'BackupRecovered',
  withoutCondition: 'no backup is scheduled, because backups are off or etcd is being restored',
};

export const SCHEDULE_EVENTS: ConditionIncident = {
  opened: 'BackupsNotScheduled',
  ended: 'BackupIntervalChosen',
  withoutCondition: 'the template now names a backup interval, or turns backups off',
};

export const DISK_EVENTS: ConditionIncident = {
  opened: 'WorkerDiskFull',
  ended: 'WorkerDisksRecovered',
  withoutCondition: "no worker's disk is full",
};

const INCIDENTS = [BACKUP_EVENTS, SCHEDULE_EVENTS, DISK_EVENTS];

export const opensIncident = ({ reason }: ConditionDraft): boolean =>
  INCIDENTS.some(({ opened }) => opened === reason);

export function conditionIncidentEvents(
  before: readonly ConditionDraft[],
  after: readonly ConditionDraft[],
): EventDraft[] {
  // A cluster that is being deleted loses its conditions without having recovered. The deletion closes its incidents.
  if (after.some(({ reason }) => reason === 'Deleting')) {
    return [];
  }
  return INCIDENTS.flatMap(({ opened, ended, withoutCondition }): EventDraft[] => {
    const earlier = before.find(({ reason }) => reason === opened);
    const current = after.find(({ reason }) => reason === opened);
    if (earlier === undefined && current !== undefined) {
      return [{ type: 'Warning', reason: opened, message: current.message }];
    }
    if (earlier !== undefined && current === undefined) {
      const message = after.find(({ type }) => type === earlier.type)?.message ?? withoutCondition;
      return [{ type: 'Normal', reason: ended, message }];
    }
    return [];
  });
}
