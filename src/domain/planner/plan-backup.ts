/** A backup that is to be there before something else happens: asked for once, and waited for. */
import { counted } from '../shared/counted';
import type { Contribution } from './cluster-plan';
import type { ClusterSnapshot } from './cluster-snapshot';
import { step } from './cluster-step';
import { isCovered } from './judge-backups';

/** What was asked for and did not come is asked for again. */
const ASK_AGAIN_MS = 10 * 60_000;

const FINAL_LIMIT_MS = 3 * 60_000;

type BackupOccasion = 'upgrade' | 'deletion' | 'request';

/** Before an upgrade. Undefined: there is a fresh one, nobody takes any, or somebody has accepted to do without. */
export const awaitCover = (snapshot: ClusterSnapshot): Contribution | undefined =>
  isCovered(snapshot) || snapshot.cluster.unprotectedUpgrade
    ? undefined
    : awaitBackup(snapshot, 'upgrade', new Date(snapshot.now.getTime() - ASK_AGAIN_MS));

/** Before a whole cluster is taken apart; whoever deletes it does not wait for long. */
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

/** `since`: an older one does not do. */
function awaitBackup(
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
  const because = `its etcd is backed up before its ${occasion === 'request' ? 'repair' : occasion}`;
  const tried = failures > 0 ? `; ${counted(failures, 'attempt has', 'attempts have')} failed` : '';
  return {
    steps: wasAsked ? [] : [step('AskForBackup', name, because, { occasion })],
    waiting: [{ on: name, message: `${because}${tried}` }],
  };
}
