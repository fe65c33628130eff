/**
 * Rotates a running cluster's CAs in the phases of `rotateCas`. A phase starts only when every machine is healthy on
 * the previous one; otherwise some machines would stop trusting others.
 */
import type { ConditionDraft } from '../../shared/condition';
import { counted } from '../../shared/counted';
import { chooseScope } from '../observe/changes/rotation-scope';
import { joinContributions, NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { findApiServer } from '../observe/health/find-api-server';
import { mayReturn } from '../observe/health/machine-health';
import {
  awaitingChain,
  awaitsWorkers,
  behind,
  ISSUING,
  withoutChain,
} from '../observe/changes/observe-rotation';
import { areExtensionCasSettled } from '../observe/changes/observe-extension-cas';
import { describeKeyWait, keyWaitOf } from '../observe/changes/observe-signing-key';
import { planExtensionCas } from './plan-extension-cas';
import { areNodeCredentialsSettled, planNodeCredentials } from './plan-node-credentials';
import { departurePhase } from '../observe/supply/observe-turnover';
import type { Wait } from '../model/wait';
import { activeMachines } from '../observe/supply/member-machines';
import type { CaRotationView } from '../model/stored/secrets';

export const CA_ROTATION = 'AuthoritiesReplaced';

/** CA rotation phase descriptions, indexed by the number of phases left. */
const PHASES = [
  'the old CAs are no longer trusted',
  'the new CAs sign certificates',
  'both old and new CAs are trusted',
  'waiting to start',
] as const;

const RESTART_RETRY_MS = 5_000;

/** A restore and a new control-plane machine need a rotation's work on tokens, CAs and chains too. */
export function planCaRotation(snapshot: ClusterSnapshot): Contribution {
  const { caRotation } = snapshot.cluster;
  return joinContributions([
    ...awaitingChain(snapshot).map(({ hostname }) => waitFor({ on: hostname, cause: 'CertificateChain' })),
    planNodeCredentials(snapshot),
    planExtensionCas(snapshot),
    caRotation === undefined
      ? NOTHING
      : (planRecipients(snapshot, caRotation) ??
        planKeyMilestone(snapshot) ??
        planWorkloadRestart(snapshot) ??
        planWorkerSwitch(snapshot) ??
        planPhase(snapshot, caRotation)),
  ]);
}

/** Records the leaving workers that have new secrets. The result names them, and they may be gone by then. */
function planRecipients(snapshot: ClusterSnapshot, rotation: CaRotationView): Contribution | undefined {
  const { leavingRecipients: known = [] } = rotation;
  const added = snapshot.machines
    .filter(
      (m) =>
        departurePhase(snapshot, m) !== 'None' && wasSentSecrets(rotation, m) && !known.includes(m.hostname),
    )
    .map(({ hostname }) => hostname);
  const because = 'leaving workers have got new secrets';
  const hostnames = [...known, ...added].sort();
  return added.length === 0
    ? undefined
    : {
        steps: [step('RecordLeavingRecipients', snapshot.cluster.name, because, { hostnames })],
        waiting: [],
      };
}

/** Whether the machine was sent the new secrets. That includes a config which it rejected, or which is outdated by now. */
function wasSentSecrets({ turnsLeft = Infinity, at }: CaRotationView, machine: MachineView): boolean {
  const { configHash, configChange, configRejection, desiredConfigHash, configAppliedAt = at } = machine;
  const hasLatest = [configHash, configChange?.hash, configRejection?.hash].includes(desiredConfigHash);
  return turnsLeft <= ISSUING && (hasLatest || configAppliedAt > at);
}

/** The public issuer lists the new key from the first phase on. A kubelet may get a token of the old one until all have the second. */
function planKeyMilestone(snapshot: ClusterSnapshot): Contribution | undefined {
  const { milestone, until } = keyWaitOf(snapshot) ?? {};
  if (
    milestone === undefined ||
    until !== undefined ||
    (milestone === 'switchedAt' && behind(snapshot).length > 0)
  ) {
    return undefined;
  }
  const because =
    milestone === 'switchedAt' ? 'the new key signs all tokens' : 'the new signing key is published';
  return { steps: [step('RecordKeyMilestone', snapshot.cluster.name, because, { milestone })], waiting: [] };
}

function planPhase(snapshot: ClusterSnapshot, rotation: CaRotationView): Contribution {
  const wait = whyWait(snapshot, rotation);
  if (wait !== undefined) {
    return waitFor(wait);
  }
  const isReady =
    !awaitsWorkers(snapshot) &&
    awaitingChain(snapshot).length === 0 &&
    areNodeCredentialsSettled(snapshot) &&
    (rotation.turnsLeft !== 0 || areExtensionCasSettled(snapshot));
  return isReady ? { steps: [nextPhase(snapshot, rotation)], waiting: [] } : NOTHING;
}

function whyWait(snapshot: ClusterSnapshot, rotation: CaRotationView): Wait | undefined {
  const on = snapshot.cluster.name;
  const awaited = behind(snapshot).map(({ hostname }) => hostname);
  if (awaited.length > 0) {
    return { on, cause: 'RotationAwaitsMachines', hostnames: awaited };
  }
  // Without the new CAs it could not be wiped, and could still join etcd.
  const kept = snapshot.setAside?.map(({ hostname }) => hostname) ?? [];
  if (kept.length > 0) {
    return { on, cause: 'RotationAwaitsKept', hostnames: kept };
  }
  // A restore that supersedes another has not begun, but has no etcd either.
  const { restore, bootstrappedAt } = snapshot.cluster;
  if (restore !== undefined && (restore.begunAt !== undefined || bootstrappedAt === undefined)) {
    return { on, cause: 'RotationAwaitsRestore' };
  }
  // A member whose config is up to date has the old identity only if a repair has spread the control plane.
  if (activeMachines(snapshot).some(({ facts }) => facts?.hasRetiringIdentity === true)) {
    return { on, cause: 'RotationAwaitsMove' };
  }
  return awaitedTime(snapshot, rotation);
}

function awaitedTime(snapshot: ClusterSnapshot, rotation: CaRotationView): Wait | undefined {
  const on = snapshot.cluster.name;
  const { turnsLeft, issueAfter = snapshot.now } = rotation;
  const { cause, until = snapshot.now } = keyWaitOf(snapshot) ?? {};
  if (turnsLeft === ISSUING && issueAfter > snapshot.now && issueAfter >= until) {
    return { on, cause: 'RotationGrace', until: issueAfter };
  }
  return cause && { on, cause, until };
}

function nextPhase(snapshot: ClusterSnapshot, rotation: CaRotationView): ClusterStep {
  const { name } = snapshot.cluster;
  const { turnsLeft } = rotation;
  if (turnsLeft === undefined) {
    const scope = chooseScope(snapshot, rotation);
    return step('BeginCaRotation', name, 'CA rotation was requested', { scope });
  }
  if (turnsLeft === 0) {
    return step('EndCaRotation', name, 'no machine trusts the old CAs any more', {});
  }
  const chainless = turnsLeft === ISSUING ? withoutChain(snapshot).map(({ hostname }) => hostname) : [];
  const because = `machines are healthy; next phase: ${PHASES[turnsLeft - 1] ?? ''}`;
  return step('TurnAuthorities', name, because, chainless.length === 0 ? {} : { chainless });
}

/**
 * A worker needs trustd, and finds it through discovery, before its Talos API can start. So the control plane keeps the
 * old secrets until no worker has them. A worker that has rebooted with the new ones is unreachable until then.
 */
function planWorkerSwitch(snapshot: ClusterSnapshot): Contribution | undefined {
  if (!awaitsWorkers(snapshot)) {
    return undefined;
  }
  const workers = snapshot.machines.filter((m) => m.role === 'worker' && (!m.gone || mayReturn(m)));
  const because = 'no worker has the old secrets any more';
  return workers.some(mayHaveOldSecrets)
    ? undefined
    : { steps: [step('RecordWorkersSwitched', snapshot.cluster.name, because, {})], waiting: [] };
}

/** A config that is still being verified may be rolled back. */
const mayHaveOldSecrets = (worker: MachineView): boolean =>
  worker.keepsRetiring === true ||
  worker.configHash !== worker.desiredConfigHash ||
  (worker.configChange !== undefined && worker.facts?.contact === 'configured');

/**
 * Restarts kube-system workloads once the control plane signs with the new CA, because Talos gives pods only the
 * signing CA. Does not wait for workers, whose readiness may depend on these pods.
 */
function planWorkloadRestart(snapshot: ClusterSnapshot): Contribution | undefined {
  const { name, caRotation } = snapshot.cluster;
  const { turnsLeft = ISSUING, restart } = caRotation ?? {};
  if (
    turnsLeft >= ISSUING ||
    restart?.done === true ||
    behind(snapshot).some(({ role }) => role !== 'worker')
  ) {
    return undefined;
  }
  const via = findApiServer(snapshot);
  const isWaiting = restart !== undefined && (restart.failure ?? restart.rolling) !== undefined;
  const isDue = !isWaiting || snapshot.now.getTime() - restart.triedAt.getTime() >= RESTART_RETRY_MS;
  if (via === undefined || !isDue) {
    return waitFor({
      on: name,
      cause: 'WorkloadRestart',
      error: restart?.failure,
      rolling: restart?.rolling,
    });
  }
  const because = 'running pods trust only the old CA';
  return { steps: [step('RestartSystemWorkloads', name, because, { viaMachineId: via.id })], waiting: [] };
}

export function caRotationConditions(snapshot: ClusterSnapshot): readonly ConditionDraft[] {
  const { caRotation } = snapshot.cluster;
  if (caRotation === undefined) {
    return [];
  }
  const left = behind(snapshot).length;
  const phase = PHASES[caRotation.turnsLeft ?? PHASES.length - 1] ?? '';
  const { cause, until } = keyWaitOf(snapshot) ?? {};
  const message = [
    `CA rotation: ${phase}`,
    ...(left === 0 ? [] : [`waiting for ${counted(left, 'machine')}`]),
    ...(cause && until ? [describeKeyWait({ cause, until })] : []),
  ].join('; ');
  return [{ type: CA_ROTATION, status: 'False', reason: 'Replacing', message }];
}
