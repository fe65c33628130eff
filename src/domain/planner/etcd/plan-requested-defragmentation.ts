/** Defragments every etcd member at an operator's request: after a backup, one member at a time, the leader last. */
import { awaitBackup } from '../disruption/await-backup';
import { whyNotHealthy, whyNotInterrupt } from '../disruption/disruption-safety';
import {
  endRequest,
  type Objection,
  refuseExpired,
  refuseOutOfService,
} from '../disruption/operator-requests';
import { waitFor, type Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { servingMembers } from '../observe/etcd/observe-etcd-space';
import { awaitResult, beginRound, defragment, nextMember, openRound } from './upkeep-round';
import type { EtcdUpkeep } from '../model/stored/etcd';

const BECAUSE = 'an operator requested it';

/** Undefined if no request is pending or running. */
export function planRequestedDefragmentation(snapshot: ClusterSnapshot): Decision | undefined {
  const { defragmentRequest: asked, etcdUpkeep: last } = snapshot.cluster;
  if (asked !== undefined) {
    const no = refuseExpired(snapshot, asked) ?? refuseDefragmentation(snapshot);
    return no === undefined
      ? beginRound('request', BECAUSE)
      : end('Refused', `the defragmentation was refused: ${no.message}`);
  }
  if (last?.cause !== 'request' || last.outcome !== undefined) {
    return undefined;
  }
  return openRound(snapshot, 'request') === undefined
    ? end('Failed', 'the defragmentation was blocked for an hour, and is abandoned')
    : (awaitResult(snapshot, last) ?? continueRound(snapshot, last));
}

function continueRound(snapshot: ClusterSnapshot, round: EtcdUpkeep): Decision {
  if (round.pending !== undefined) {
    return end('Failed', `etcd member ${round.pending} did not confirm its defragmentation`);
  }
  const next = nextMember(servingMembers(snapshot), round);
  if (next === undefined) {
    // A member that is down is not among the serving ones, and has not had its turn.
    const unfit = whyNotHealthy(snapshot);
    return unfit === undefined
      ? end('Succeeded', 'every etcd member is defragmented')
      : waitFor({ on: 'etcd', cause: 'ControlPlaneUnhealthy', work: 'the defragmentation', why: unfit });
  }
  return (
    awaitBackup(snapshot, 'request', round.startedAt) ??
    whyNotInterrupt(snapshot, next, { action: 'DefragmentEtcd', what: 'its defragmentation' }) ??
    defragment(snapshot, next, BECAUSE)
  );
}

const end = (outcome: 'Succeeded' | 'Refused' | 'Failed', because: string): Decision =>
  endRequest('etcd', because, { kind: 'defragment', outcome });

/** Explains why a requested defragmentation must not begin now; undefined if it may. */
export function refuseDefragmentation(snapshot: ClusterSnapshot): Objection | undefined {
  if (openRound(snapshot, 'fragmentation') ?? openRound(snapshot, 'no-space')) {
    return { reason: 'MaintenanceRunning', message: 'etcd is already being defragmented' };
  }
  const unfit = whyNotHealthy(snapshot);
  return (
    refuseOutOfService(snapshot) ??
    (unfit === undefined ? refuseWithoutBackups(snapshot) : { reason: 'EtcdUnhealthy', message: unfit })
  );
}

/** The only member is not interrupted without a fresh backup, and with backups off the round would wait for one in vain. */
function refuseWithoutBackups(snapshot: ClusterSnapshot): Objection | undefined {
  const { spec, unprotectedUpgrade } = snapshot.cluster;
  return spec.features.backupIntervalSeconds === 0 &&
    !unprotectedUpgrade &&
    servingMembers(snapshot).length === 1
    ? {
        reason: 'BackupRequired',
        message: 'etcd has a single member, and the cluster has backups turned off',
      }
    : undefined;
}
