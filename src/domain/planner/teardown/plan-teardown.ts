/**
 * Deletes a whole cluster: workers first, then all control-plane machines at once, without leaving etcd. Each machine
 * is reset and then deprovisioned. Resumable at any point.
 */
import { STEP, type StepName, type Work } from '../../operations/operation-step';
import type { BackupAttempt } from '../disruption/await-backup';
import { counted } from '../../shared/counted';
import type { Contribution } from '../model/cluster-plan';
import {
  machinesByRequest,
  requestOf,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
} from '../model/cluster-snapshot';
import { step, type ClusterStep, type WithoutBackup } from '../model/cluster-step';
import { isWiped, planMachineTeardown, planRequestTeardown } from '../disruption/plan-machine-teardown';

export function planTeardown(
  snapshot: ClusterSnapshot,
  backup: WithoutBackup = {},
): Contribution & { readonly progress: readonly Work[] } {
  const workers = snapshot.machines.filter((m) => m.role === 'worker');
  const controlPlanes = snapshot.machines.filter((m) => m.role === 'control-plane');
  const since = snapshot.cluster.teardownStartedAt ?? snapshot.now;
  const isDone = (m: MachineView): boolean => isWiped(snapshot.now, m, since);
  const workersDone = workers.every(isDone);
  const parts = [...workers, ...(workersDone ? controlPlanes : [])].map((m) =>
    planMachineTeardown(snapshot, m, requestOf(snapshot, m.requestId), since),
  );
  const withMachine = machinesByRequest(snapshot);
  const requests = snapshot.requests.map((r) =>
    r.onlyIfStopped === true ? liftCondition(r) : planRequestTeardown(r, withMachine.has(r.id)),
  );
  const steps = [...parts, ...requests].flatMap((p) => p.steps);
  const waiting = [...parts, ...requests].flatMap((p) => p.waiting);
  const isEmpty = snapshot.machines.length === 0 && snapshot.requests.length === 0;
  return {
    steps: isEmpty ? [finish(snapshot)] : [...begin(snapshot, backup), ...steps],
    waiting,
    progress: [
      workOn(STEP.wipeWorkers, workers.filter((m) => !isDone(m)).length),
      workOn(STEP.wipeControlPlane, controlPlanes.filter((m) => !isDone(m)).length),
      workOn(STEP.destroy, Math.max(snapshot.requests.length, snapshot.machines.length)),
      { name: STEP.records, state: 'due', message: '' },
    ],
  };
}

/** When the whole cluster is deleted, the provider may destroy a lost machine even if it might still be running. */
const liftCondition = ({ id: requestId, name }: MachineRequestView): Contribution => ({
  steps: [step('RequestDeprovision', name, 'the cluster is being deleted', { requestId })],
  waiting: [],
});

const workOn = (name: StepName, left: number): Work => ({
  name,
  state: left === 0 ? 'done' : 'due',
  message: `${counted(left, 'machine')} left`,
  machines: { left },
});

export function finalBackupProgress({ waiting, skippedBackup }: BackupAttempt): Work {
  return skippedBackup === undefined
    ? { name: STEP.finalBackup, state: waiting === undefined ? 'done' : 'running', message: '' }
    : { name: STEP.finalBackup, state: 'skipped', message: skippedBackup };
}

/** Machine reset deadlines count from the BeginTeardown step, so that a delayed deletion still wipes its machines. */
const begin = ({ cluster }: ClusterSnapshot, backup: WithoutBackup): ClusterStep[] =>
  cluster.teardownStartedAt === undefined
    ? [step('BeginTeardown', cluster.name, 'the cluster is being deleted', backup)]
    : [];

function finish({ affiliatesCleaned, cluster }: ClusterSnapshot): ClusterStep {
  return affiliatesCleaned || !cluster.hasSecrets
    ? step('DeleteCluster', cluster.name, 'all cluster resources are removed', {})
    : step('CleanAffiliates', cluster.name, 'the removed machines still have discovery records', {});
}
