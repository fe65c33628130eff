/**
 * Keeps replaced CAs out of the ConfigMap from which the scheduler, the controller manager and aggregated API servers
 * read their client CAs. A rotation leaves the old CA there, and a backup brings back the CAs of its time and cluster.
 */
import { retryAt } from '../../rotation/attempts';
import { NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { currentCaRemoval, mayHaveReplacedCas } from '../observe/changes/observe-extension-cas';
import { acceptsOldCa } from '../observe/changes/observe-rotation';
import { findApiServer } from '../observe/health/find-api-server';

export function planExtensionCas(snapshot: ClusterSnapshot): Contribution {
  const { name, caRotation } = snapshot.cluster;
  const last = currentCaRemoval(snapshot);
  const isDue =
    last === undefined
      ? mayHaveReplacedCas(snapshot)
      : last.failure !== undefined && snapshot.now.getTime() >= retryAt(last);
  // An API server that still accepts the old CA would add it again.
  const isTooEarly = caRotation?.turnsLeft === 0 && acceptsOldCa(snapshot);
  const via = isDue && !isTooEarly ? findApiServer(snapshot) : undefined;
  if (via !== undefined) {
    const because = 'the scheduler and aggregated API servers must not accept a replaced CA';
    return { steps: [step('DropReplacedCas', name, because, { viaMachineId: via.id })], waiting: [] };
  }
  return last?.failure === undefined
    ? NOTHING
    : waitFor({ on: name, cause: 'ExtensionCas', error: last.failure });
}
