/**
 * Keeps old bootstrap tokens and kubelet certificates from getting new certificates: before a rotation's new CA signs,
 * and again after a restore has brought the old objects back.
 */
import { hasFailedForLong, lastedMs, retryAt } from '../../rotation/attempts';
import type { NodeCredentialSync } from '../../rotation/credential-record';
import { SECOND_MS } from '../../shared/units';
import { NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { currentNodeSync, needsNodeSync, wantedRenewals } from '../observe/changes/observe-rotation';
import { findApiServer } from '../observe/health/find-api-server';

/** An API server caches a token's validity for 10 seconds. A second pass deletes the requests of that time. */
const TOKEN_CACHE_MS = 12 * SECOND_MS;

const BECAUSE = {
  blocked: 'old tokens and kubelet certificates must get no certificate of the new CA',
  allowed: 'kubelets must be able to renew their certificates, and no old token may remain',
} as const;

export function planNodeCredentials(snapshot: ClusterSnapshot): Contribution {
  const { name } = snapshot.cluster;
  const last = currentNodeSync(snapshot);
  const isDue = last === undefined ? needsNodeSync(snapshot) : snapshot.now.getTime() >= dueAt(last);
  const via = findApiServer(snapshot);
  if (isDue && via !== undefined) {
    const renewals = wantedRenewals(snapshot);
    const fields = { viaMachineId: via.id, renewals };
    return { steps: [step('SyncNodeCredentials', name, BECAUSE[renewals], fields)], waiting: [] };
  }
  if (last?.failure !== undefined) {
    return waitFor({ on: name, cause: 'NodeCredentials', error: last.failure });
  }
  return last !== undefined && dueAt(last) < Infinity ? waitFor({ on: name, cause: 'TokenCache' }) : NOTHING;
}

function dueAt(last: NodeCredentialSync): number {
  if (last.failure !== undefined) {
    return retryAt(last);
  }
  const needsSecondPass = last.renewals === 'blocked' && lastedMs(last) < TOKEN_CACHE_MS;
  return needsSecondPass ? Date.parse(last.since) + TOKEN_CACHE_MS : Infinity;
}

/** Whether a rotation may take its next step. It never ends with renewals blocked, because kubelets would expire. */
export function areNodeCredentialsSettled(snapshot: ClusterSnapshot): boolean {
  const last = currentNodeSync(snapshot);
  if (last === undefined) {
    return !needsNodeSync(snapshot);
  }
  return last.failure === undefined
    ? dueAt(last) === Infinity
    : snapshot.cluster.caRotation?.turnsLeft !== 0 && hasFailedForLong(last);
}
