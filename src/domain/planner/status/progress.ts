/** Reports the state of each kind of work on a cluster. `operations/advance-steps.ts` turns it into an operation's steps. */
import { STEP, type StepName, type Work } from '../../operations/operation-step';
import type { ConditionDraft } from '../../shared/condition';
import type { ConditionType } from '../../shared/condition-names';
import { counted } from '../../shared/counted';
import { restoreProgress } from '../backups/restore-progress';
import { CA_ROTATION } from '../config/plan-ca-rotation';
import { reportedManifests } from '../manifests/plan-manifests';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { observeKubernetes } from '../observe/changes/observe-kubernetes';
import { observeRollout } from '../observe/changes/observe-talos-versions';
import { RESIZE_HALTED } from '../observe/changes/standing-failures';
import { areWorkersComplete } from './cluster-conditions';
import { isDone, isTrue } from './condition-queries';
import {
  countConfigs,
  countControlPlane,
  countKubernetes,
  countLeavingWorkers,
  countRotation,
  countTalos,
  countWorkers,
  isUpgradingByReplacement,
  type Count,
} from './count-machines';

type Conditions = readonly ConditionDraft[];

export function progressOf(snapshot: ClusterSnapshot, conditions: Conditions): Work[] {
  const progress = [
    ...restoreProgress(snapshot),
    ...controlPlaneProgress(snapshot, conditions),
    sizeProgress(snapshot, conditions),
    ...rolloutProgress(snapshot, conditions),
    ...workerProgress(snapshot, conditions),
  ];
  if (reportedManifests(snapshot).length > 0) {
    const manifests = workOf(STEP.manifests, conditions, 'ManifestsApplied');
    progress.push(runningIf(isTrue(conditions, 'Ready'), manifests));
  }
  if (snapshot.cluster.caRotation !== undefined) {
    progress.push({ ...workOf(STEP.rotation, conditions, CA_ROTATION), machines: countRotation(snapshot) });
  }
  return progress;
}

function workOf(name: StepName, conditions: Conditions, type: ConditionType): Work {
  const condition = conditions.find((one) => one.type === type);
  if (condition === undefined) {
    return { name, state: 'due', message: '' };
  }
  const { status, reason, message } = condition;
  if (status === 'True') {
    return { name, state: 'done', message: '' };
  }
  const isHeld = isDone(conditions, type) || [RESIZE_HALTED, 'ManifestRefused'].includes(reason);
  return { name, state: isHeld ? 'held' : 'due', message };
}

const runningIf = (isUnderWay: boolean, work: Work): Work =>
  isUnderWay && work.state === 'due' ? { ...work, state: 'running' } : work;

function controlPlaneProgress(snapshot: ClusterSnapshot, conditions: Conditions): Work[] {
  const { hasSecrets, bootstrapMachineId } = snapshot.cluster;
  const existing = countControlPlane(snapshot, () => true);
  const configured = countControlPlane(snapshot, ({ installation }) => installation === 'ConfigApplied');
  return [
    { name: STEP.secrets, state: hasSecrets ? 'done' : 'due', message: '' },
    { ...workOf(STEP.provision, conditions, 'MachinesProvisioned'), machines: existing },
    { ...workOf(STEP.configure, conditions, 'ConfigApplied'), machines: configured },
    runningIf(bootstrapMachineId !== undefined, workOf(STEP.bootstrap, conditions, 'Bootstrapped')),
    workOf(STEP.members, conditions, 'EtcdHealthy'),
    workOf(STEP.api, conditions, 'APIServerAvailable'),
    workOf(STEP.controlPlane, conditions, 'ControlPlaneReady'),
  ];
}

const isUnknown = (conditions: Conditions, type: ConditionType): boolean =>
  conditions.some((one) => one.type === type && one.status === 'Unknown');

/** A machine that is replaced for an upgrade is the upgrade's work, and no change of size. */
function sizeProgress(snapshot: ClusterSnapshot, conditions: Conditions): Work {
  const work = workOf(STEP.size, conditions, 'ControlPlaneSized');
  const isUnclear = isUnknown(conditions, 'ControlPlaneSized') || isUpgradingByReplacement(snapshot);
  return isUnclear && work.state === 'due' ? { ...work, state: 'unknown' } : work;
}

function rolloutProgress(snapshot: ClusterSnapshot, conditions: Conditions): Work[] {
  const { talosVersion, kubernetesVersion } = snapshot.cluster.spec;
  const rollout = (name: StepName, type: ConditionType, machines: Count, goal: string): Work => {
    const work = { ...workOf(name, conditions, type), machines };
    const message = `${machines.total - machines.left} of ${counted(machines.total, 'machine')} ${goal}`;
    // The condition ignores the machines that do not answer, which may still need the change.
    if (isUnknown(conditions, type) || (work.state === 'done' && machines.left > 0)) {
      return { ...work, state: 'unknown', message };
    }
    if (!conditions.some((one) => one.type === type && one.reason === 'Upgrading')) {
      return work;
    }
    return { ...work, message };
  };
  const { inFlight } = observeRollout(snapshot);
  const configs = countConfigs(snapshot);
  return [
    runningIf(
      inFlight.some(({ upgrade }) => upgrade?.kind === 'upgrade'),
      rollout(STEP.talos, 'TalosUpToDate', countTalos(snapshot), `upgraded to Talos ${talosVersion}`),
    ),
    runningIf(
      snapshot.machines.some(({ configChange }) => configChange !== undefined),
      // Without a total, the step counts only the machines that the change concerns.
      { ...rollout(STEP.config, 'ConfigUpToDate', configs, 'up to date'), machines: { left: configs.left } },
    ),
    runningIf(
      observeKubernetes(snapshot).inFlight.length > 0,
      rollout(
        STEP.kubernetes,
        'KubernetesUpToDate',
        countKubernetes(snapshot),
        `upgraded to Kubernetes ${kubernetesVersion}`,
      ),
    ),
  ];
}

function workerProgress(snapshot: ClusterSnapshot, conditions: Conditions): Work[] {
  const left = countLeavingWorkers(snapshot);
  const removal: Work = {
    name: STEP.removal,
    state: left === 0 ? 'done' : 'running',
    message: `${counted(left, 'machine')} left`,
    machines: { left },
  };
  if (!snapshot.sets.some(({ role, replicas }) => role === 'worker' && replicas > 0)) {
    return [removal];
  }
  const ready = { ...workOf(STEP.workers, conditions, 'WorkersReady'), machines: countWorkers(snapshot) };
  return [areWorkersComplete(snapshot) ? { ...ready, state: 'done' } : ready, removal];
}
