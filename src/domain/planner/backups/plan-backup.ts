/** Requests a backup once, and waits for it before a risky step. */
import { counted } from '../../shared/counted';
import type { Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { hasFreshBackup } from './backup-conditions';

/** A requested backup that has not appeared by then is requested again. */
const ASK_AGAIN_MS = 10 * 60_000;

const FINAL_LIMIT_MS = 3 * 60_000;

type BackupOccasion = 'upgrade' | 'deletion' | 'request';

/** Waits for a backup before an upgrade. Undefined if one is fresh, backups are off, or the user waived it. */
export const awaitFreshBackup = (snapshot: ClusterSnapshot): Contribution | undefined =>
  hasFreshBackup(snapshot) || snapshot.cluster.unprotectedUpgrade
    ? undefined
    : awaitBackup(snapshot, 'upgrade', new Date(snapshot.now.getTime() - ASK_AGAIN_MS));

/** Waits a limited time for a last backup before the cluster is deleted. */
export function awaitFinalBackup(snapshot: ClusterSnapshot): Contribution | undefined {
  const { cluster, machines, now } = snapshot;
  const since = cluster.deleteRequestedAt ?? now;
  const canTell = machines.some((m) => !m.gone && m.facts?.etcd !== undefined);
  const isTooLate = now.getTime() - since.getTime() >= FINAL_LIMIT_MS || (cluster.backup?.failures ?? 0) > 0;
  return cluster.managed && canTell && !isTooLate ? awaitBackup(snapshot, 'deletion', since) : undefined;
}

/** Before the only etcd member is restarted, in case it does not come back. `since`: when it became unhealthy. */
export function awaitLastSnapshot(snapshot: ClusterSnapshot, since: Date): Contribution | undefined {
  const { askedAt, failures = 0 } = snapshot.cluster.backup ?? {};
  const wasTried =
    askedAt !== undefined && askedAt >= since && snapshot.now.getTime() - askedAt.getTime() >= FINAL_LIMIT_MS;
  return wasTried || failures > 0 ? undefined : awaitBackup(snapshot, 'request', since);
}

/** Only a backup taken after `since` counts. */
export function awaitBackup(
  { cluster, now }: ClusterSnapshot,
  occasion: BackupOccasion,
  since: Date,
): Contribution | undefined {
  const { backup, name, spec } = cluster;
  const isThere = backup?.newest !== undefined && backup.newest.takenAt >= since;
  if (backup === undefined || spec.features.backupIntervalSeconds === 0 || isThere) {
    return undefined;
  }
  const { askedAt, failures } = backup;
  const wasAsked =
    askedAt !== undefined && askedAt >= since && now.getTime() - askedAt.getTime() < ASK_AGAIN_MS;
  const because = `backing up etcd before the ${occasion === 'request' ? 'repair' : occasion}`;
  const tried = failures > 0 ? `; ${counted(failures, 'attempt has', 'attempts have')} failed` : '';
  return {
    steps: wasAsked ? [] : [step('AskForBackup', name, because, { occasion })],
    waiting: [{ on: name, message: `${because}${tried}` }],
  };
}
