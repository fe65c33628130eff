/**
 * Deletes a whole cluster: workers first, then all control-plane machines at once, without leaving etcd. Each machine
 * is reset and then deprovisioned. Resumable at any point.
 */
import { counted } from '../../shared/counted';
import type { Contribution, ProgressStage } from '../model/cluster-plan';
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
): Contribution & { readonly progress: readonly ProgressStage[] } {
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
      stage('Workers reset', workersDone, `${counted(workers.length, 'machine')} left`),
      stage(
        'Control plane reset',
        workersDone && controlPlanes.every(isDone),
        `${counted(controlPlanes.length, 'machine')} left`,
      ),
      stage('Machines destroyed', isEmpty, `${snapshot.requests.length} left`),
      stage('Records removed', false, ''),
    ],
  };
}

/** When the whole cluster is deleted, the provider may destroy a lost machine even if it might still be running. */
const liftCondition = ({ id: requestId, name }: MachineRequestView): Contribution => ({
  steps: [step('RequestDeprovision', name, 'the cluster is being deleted', { requestId })],
  waiting: [],
});

const stage = (name: string, done: boolean, message: string): ProgressStage => ({
  name,
  state: done ? 'done' : 'running',
  message: done ? '' : message,
});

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
