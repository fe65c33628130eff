/** What a CA rotation waits for, and what it and a restore need of the credentials with which kubelets join. */
import { isInEtcd } from '../../../rotation/attempts';
import type { NodeCredentialSync, Renewals } from '../../../rotation/credential-record';
import { MINUTE_MS } from '../../../shared/units';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { isMachineReady, mayReturn } from '../health/machine-health';
import { isDepartureUnderWay } from '../../../machines/departure';
import { activeMachines, memberMachines } from '../supply/member-machines';
import { mustLeaveFirst } from './leaving-in-rotation';
import { keyWaitOf } from './observe-signing-key';

/** The number of rotation phases left just before the new CAs start issuing. */
export const ISSUING = 2;

/** A chain only spares pods, so a machine without one must not keep a leaked CA trusted. */
const CHAIN_LIMIT_MS = 5 * MINUTE_MS;

/**
 * Lists machines that lack the current CA rotation phase. Departing ones count, as they must stay reachable for the
 * wipe. So do those that are only reported as gone: one that returned two phases late would be locked out.
 */
export function behind(snapshot: ClusterSnapshot): readonly MachineView[] {
  const living = new Set(memberMachines(snapshot).filter((m) => !mustLeaveFirst(snapshot, m)));
  return snapshot.machines
    .filter((m) => (m.gone ? mayReturn(m) : !(living.has(m) && isSettled(m))))
    .sort((a, b) => (a.hostname < b.hostname ? -1 : 1));
}

/** Nothing repairs a leaving worker, so it only has to answer. */
const isSettled = (machine: MachineView): boolean =>
  machine.configHash === machine.desiredConfigHash &&
  (isDepartureUnderWay(machine.departure)
    ? machine.facts?.contact === 'configured'
    : isMachineReady(machine)) &&
  machine.configChange === undefined;

/** Whether a control-plane machine is to serve a chain of the newest CA, and has none. */
export function lacksChain({ cluster }: ClusterSnapshot, { facts }: MachineView): boolean {
  const { mayServeChain, credentials, caRotation } = cluster;
  const hasChain = typeof facts?.servingChain === 'object' && facts.servingChain.isNewest;
  const isBeforeFirstPhase = (caRotation?.turnsLeft ?? ISSUING) > ISSUING;
  return mayServeChain && credentials?.crossSignedFrom !== undefined && !isBeforeFirstPhase && !hasChain;
}

/** Lists the healthy control-plane machines that lack their chain. */
export const withoutChain = (snapshot: ClusterSnapshot): readonly MachineView[] =>
  activeMachines(snapshot).filter(
    (m) => m.role === 'control-plane' && isSettled(m) && lacksChain(snapshot, m),
  );

export const awaitingChain = (snapshot: ClusterSnapshot): readonly MachineView[] =>
  withoutChain(snapshot).filter(
    ({ configAppliedAt = snapshot.now }) =>
      snapshot.now.getTime() - configAppliedAt.getTime() < CHAIN_LIMIT_MS,
  );

/** Whether the rotation replaces a secret that the control plane must keep until no worker has it. */
export function awaitsWorkers({ cluster: { caRotation } }: ClusterSnapshot): boolean {
  const { scope, turnsLeft, workersSwitched } = caRotation ?? {};
  const hasRetiring = scope !== undefined && (scope.trustdToken || scope.discoveryIdentity);
  return turnsLeft === ISSUING && hasRetiring && workersSwitched !== true;
}

/** Whether the worker has rebooted with the new secrets. Its Talos API returns once the other workers have them too. */
export const awaitsTrustd = (snapshot: ClusterSnapshot, { facts }: MachineView): boolean =>
  awaitsWorkers(snapshot) && facts?.contact === 'unreachable' && facts.nodeReady === true;

/** Whether the first phase has ended on every machine, and its grace period too. */
const isReadyToSwitch = (snapshot: ClusterSnapshot): boolean =>
  snapshot.now >= (snapshot.cluster.caRotation?.issueAfter ?? snapshot.now) &&
  keyWaitOf(snapshot) === undefined &&
  !awaitsWorkers(snapshot) &&
  behind(snapshot).length + awaitingChain(snapshot).length === 0 &&
  !activeMachines(snapshot).some(({ facts }) => facts?.hasRetiringIdentity === true);

/** In a rotation's last phase, whether an API server may still have the config of the phase before. */
export const acceptsOldCa = (snapshot: ClusterSnapshot): boolean =>
  behind(snapshot).some(({ role }) => role === 'control-plane');

/**
 * While an API server accepts the old CA and the new one signs, an old kubelet certificate could renew itself. Our own
 * kubelets use the new bootstrap token then.
 */
export function wantedRenewals(snapshot: ClusterSnapshot): Renewals {
  const { caRotation, credentials } = snapshot.cluster;
  const isBlocked = credentials?.nodes?.renewals === 'blocked';
  switch (caRotation?.scope && caRotation.turnsLeft) {
    case ISSUING:
      return isBlocked || isReadyToSwitch(snapshot) ? 'blocked' : 'allowed';
    case 1:
      return 'blocked';
    case 0:
      return isBlocked && acceptsOldCa(snapshot) ? 'blocked' : 'allowed';
    default:
      return 'allowed';
  }
}

/** The latest attempt, unless it had another goal or was made in an etcd that a restore has replaced. */
export function currentNodeSync(snapshot: ClusterSnapshot): NodeCredentialSync | undefined {
  const { credentials, bootstrappedAt } = snapshot.cluster;
  const last = credentials?.nodes;
  return last?.renewals === wantedRenewals(snapshot) && isInEtcd(last, bootstrappedAt) ? last : undefined;
}

export const isForeignRestore = ({ cluster: { id, restore } }: ClusterSnapshot): boolean =>
  restore?.begunAt !== undefined && restore.clusterId !== id;

/** A cluster's own backups have no other token than its current one, until a rotation has deleted one. */
export function needsNodeSync(snapshot: ClusterSnapshot): boolean {
  const { credentials, bootstrappedAt } = snapshot.cluster;
  const isConcerned =
    credentials?.nodes !== undefined || isForeignRestore(snapshot) || wantedRenewals(snapshot) === 'blocked';
  return bootstrappedAt !== undefined && isConcerned && currentNodeSync(snapshot) === undefined;
}
