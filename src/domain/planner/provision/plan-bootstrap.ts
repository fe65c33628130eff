/**
 * Bootstraps etcd once, on one machine. That machine is recorded (pinned) before the call, so that a crash cannot
 * bootstrap a second one. Another is chosen only if no machine reports an etcd member and the pinned machine is
 * destroyed, or is gone and was never called. Otherwise it could return and start a second etcd.
 */
import { NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { hasConfig } from '../observe/health/machine-health';
import { controlPlaneRemovals } from '../observe/etcd/control-plane-removals';
import { step, type ClusterStep } from '../model/cluster-step';
import { STEP_RULES } from '../model/step-rules';
import { isRestoredEtcd, unwipedMachines } from '../observe/etcd/observe-restore';
import { awaitsBootstrap } from '../observe/etcd/observe-bootstrap';
import { mayStillInstall } from '../disruption/plan-machine-teardown';
import { activeMachines } from '../observe/supply/member-machines';

/** The minimum time between two etcd Bootstrap calls. */
export const BOOTSTRAP_SETTLE_MS = 2 * 60_000;
/** The minimum time between two etcd Bootstrap calls during a restore, in which etcd takes longer to start. */
const RECOVERY_SETTLE_MS = 5 * 60_000;
/** The pause after Talos has refused a call, for example because its clock is not synchronized yet. */
export const BOOTSTRAP_RETRY_MS = 3_000;

export function planBootstrap(snapshot: ClusterSnapshot): Contribution {
  const { cluster } = snapshot;
  const set = controlPlaneSet(snapshot);
  const awaitsRestore = cluster.restore !== undefined && cluster.restore.begunAt === undefined;
  if (cluster.bootstrappedAt !== undefined || set === undefined || awaitsRestore) {
    return NOTHING;
  }
  const machines = activeMachines(snapshot).filter((m) => m.setId === set.id);
  const [unwiped] = unwipedMachines(snapshot);
  if (unwiped !== undefined) {
    return waitFor({ on: unwiped.hostname, cause: 'BootstrapAwaitsWipe' });
  }
  const member = machines.find((m) => m.facts?.etcd !== undefined);
  if (member !== undefined && cluster.restore !== undefined && !isRestoredEtcd(snapshot, member)) {
    const because = `${member.hostname} joined the previous etcd, which is still running`;
    return { steps: [step('AbandonRestore', cluster.name, because, {})], waiting: [] };
  }
  if (member !== undefined) {
    return {
      steps: [step('RecordBootstrapped', member.hostname, 'etcd reports a member list', {})],
      waiting: [],
    };
  }
  const pinned = snapshot.machines.find((m) => m.id === cluster.bootstrapMachineId);
  if (pinned?.gone === true && cluster.bootstrapSentAt !== undefined) {
    return waitFor({ on: pinned.hostname, cause: 'BootstrapMachineMissing' });
  }
  // Do not bootstrap the chosen machine if it is being removed and got no Bootstrap call yet.
  const isGivenUp =
    cluster.bootstrapSentAt === undefined && pinned !== undefined && !machines.includes(pinned);
  if (cluster.bootstrapMachineId === undefined || pinned === undefined || pinned.gone || isGivenUp) {
    return pin(machines, cluster.bootstrapMachineId ?? null);
  }
  // A leaving machine is not called again: a failing call would block its removal.
  if (!machines.includes(pinned)) {
    return waitFor({ on: pinned.hostname, cause: 'BootstrapAwaitsRemoval' });
  }
  const leaving = cluster.bootstrapSentAt === undefined ? findUnwipedLeavingMachine(snapshot) : undefined;
  if (leaving !== undefined) {
    return waitFor({ on: leaving.hostname, cause: 'BootstrapAwaitsRemoval' });
  }
  const { restore } = cluster;
  return mayCall(snapshot, pinned)
    ? {
        steps: [
          step(
            restore === undefined ? 'Bootstrap' : 'Recover',
            pinned.hostname,
            'etcd is waiting for bootstrap on the pinned machine',
            { machineId: pinned.id },
          ),
        ],
        waiting: [],
      }
    : waitFor({ on: pinned.hostname, cause: 'BootstrapAwaitsBoot' });
}

function mayCall(snapshot: ClusterSnapshot, pinned: MachineView): boolean {
  const refusedAgoMs = snapshot.now.getTime() - (snapshot.cluster.bootstrapRefusedAt?.getTime() ?? 0);
  return awaitsBootstrap(pinned) && !isStarting(snapshot, pinned) && refusedAgoMs >= BOOTSTRAP_RETRY_MS;
}

/** Bootstrap waits for departing machines to be wiped: one that kept its config would join etcd and break its quorum. */
const findUnwipedLeavingMachine = (snapshot: ClusterSnapshot): MachineView | undefined =>
  controlPlaneRemovals(snapshot).find(
    ({ machine, requestedAt }) =>
      !machine.gone &&
      hasConfig(machine) &&
      (machine.facts?.contact !== 'maintenance' || mayStillInstall(snapshot.now, machine, requestedAt)),
  )?.machine;

/**
 * Talos restarts etcd for every Bootstrap call until the data directory is filled, so a second call kills a slow start.
 * An accepted call is repeated only when it is known to be lost: the machine rebooted, or the service ended.
 */
function isStarting({ now, cluster }: ClusterSnapshot, { facts }: MachineView): boolean {
  const { bootstrapSentAt, bootstrapBootId, restore } = cluster;
  if (bootstrapSentAt === undefined) {
    return false;
  }
  const settleMs = restore === undefined ? BOOTSTRAP_SETTLE_MS : RECOVERY_SETTLE_MS;
  const state = facts?.services?.['etcd']?.state;
  const isAccepted = bootstrapBootId !== undefined && bootstrapBootId === (facts?.bootId ?? bootstrapBootId);
  return (
    now.getTime() - bootstrapSentAt.getTime() < settleMs ||
    state === 'Running' ||
    (isAccepted && state !== 'Failed' && state !== 'Finished')
  );
}

/** Chooses the machine to bootstrap etcd on. Choosing by hostname gives every reconcile the same result. */
function pin(machines: readonly MachineView[], insteadOf: string | null): Contribution {
  const [first] = machines.filter(awaitsBootstrap).sort((a, b) => (a.hostname < b.hostname ? -1 : 1));
  if (first === undefined) {
    return NOTHING;
  }
  const because =
    insteadOf === null
      ? 'first control-plane machine ready to bootstrap etcd'
      : 'the previously pinned machine is gone and was never an etcd member';
  return {
    steps: [step('PinBootstrap', first.hostname, because, { machineId: first.id, insteadOf })],
    waiting: [],
  };
}

/** A machine that is being replaced is not bootstrapped again: a failing bootstrap would block its replacement. */
export function skipBootstrapOnRemediated(steps: readonly ClusterStep[]): readonly ClusterStep[] {
  const leaving = steps.filter(({ type }) => type === 'Remediate').map(({ target }) => target);
  return steps.filter(
    ({ type, target }) => STEP_RULES[type].effect !== 'startsEtcd' || !leaving.includes(target),
  );
}
