/** Compares each machine's applied config with its desired config. */
import { oncePer } from '../../../shared/once-per';
import type { ClusterSnapshot, ClusterView, MachineView } from '../../model/cluster-snapshot';
import { isMachineReady } from '../health/machine-health';
import { awaitedWindow } from './observe-window';
import { dueRollbacks } from './verified-changes';
import { activeMachines, rolloutMachines } from '../supply/member-machines';
import type { ConfigRejection } from '../../model/stored/machine-config';
import { awaitsUpgrade } from './awaits-upgrade';
import { waitsForReboot } from './waits-for-reboot';

/** A machine that is still in maintenance mode this long after accepting a config has not installed it. */
export const CONFIG_SETTLE_MS = 30_000;
/** Delay before a rejected config is sent again, in case the machine has changed. A different config is sent at once. */
export const REJECTED_RETRY_MS = 10 * 60_000;
/** After this many failed Talos installations, a machine's config counts as rejected. */
export const INSTALL_ATTEMPTS = 3;

/** After this many rollbacks a config needs a person, even if none of them cured anything. */
const MAX_ROLLBACKS = 3;
/** Long enough for a reboot and the verification after it. */
const ROLLBACK_LIMIT_MS = 25 * 60_000;

/** Returns why a machine rejected its desired config, if it did. Rejections of older configs are ignored. */
export function currentRejection({
  configRejection,
  configHash,
  desiredConfigHash,
}: MachineView): ConfigRejection | undefined {
  if (configRejection?.hash !== desiredConfigHash || configHash === desiredConfigHash) {
    return undefined;
  }
  const { needsReboot, failedInstalls = INSTALL_ATTEMPTS } = configRejection;
  return needsReboot === true || failedInstalls < INSTALL_ATTEMPTS ? undefined : configRejection;
}

/** Whether a user requested a retry after the machine rejected its config. */
export const isRetried = (
  { at, needsReboot }: ConfigRejection,
  { upgradeRetriedAt }: Pick<ClusterView, 'upgradeRetriedAt'>,
): boolean => needsReboot !== true && upgradeRetriedAt !== undefined && at < upgradeRetriedAt;

export const AWAITS_RETRY =
  'the rollback does not show that the config was at fault, so it is tried again once the machine is healthy';

/**
 * Whether a config will be tried again. Either its rollback showed that it was not the cause, or it is a phase of a CA
 * rotation that merely timed out: no patch can be fixed then, and a halt would keep new machines out.
 */
export function awaitsRetry({ cluster }: ClusterSnapshot, machine: MachineView): boolean {
  const { curedNothing, timedOut, rollbacks = 1 } = currentRejection(machine) ?? {};
  const isSlowRotation =
    timedOut === true &&
    cluster.caRotation?.turnsLeft !== undefined &&
    machine.goodConfigHash !== machine.configHash &&
    machine.configChange?.isRollback !== true;
  return (curedNothing === true || isSlowRotation) && rollbacks < MAX_ROLLBACKS;
}

/** Whether a machine is on its way back to its previous config. One that stays unreachable is not waited for. */
const isRollingBack = ({ now }: ClusterSnapshot, { configChange, gone }: MachineView): boolean =>
  !gone &&
  configChange?.isRollback === true &&
  now.getTime() - configChange.sentAt.getTime() < ROLLBACK_LIMIT_MS;

/** Whether another member is returning from the config that failed on this one, or is about to. */
const awaitsOtherRollbacks = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.role === 'control-plane' &&
  machine.configRejection?.rolledBack === true &&
  snapshot.now.getTime() - machine.configRejection.at.getTime() < ROLLBACK_LIMIT_MS &&
  (dueRollbacks(snapshot).length > 0 ||
    snapshot.machines.some((m) => m.setId === machine.setId && isRollingBack(snapshot, m)));

export const isUndoing = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  isRollingBack(snapshot, machine) || awaitsOtherRollbacks(snapshot, machine);

/** Returns a machine's rejection of its config, unless its rollback is still running or will lead to a retry. */
export const finalRejection = (
  snapshot: ClusterSnapshot,
  machine: MachineView,
): ConfigRejection | undefined =>
  isUndoing(snapshot, machine) || awaitsRetry(snapshot, machine) ? undefined : currentRejection(machine);

/** Lists why sets have reverted to their last good patches, once their rollbacks have ended. */
export const finalReverts = (snapshot: ClusterSnapshot): readonly ConfigRejection[] =>
  snapshot.sets
    .filter(({ id }) => !snapshot.machines.some((m) => m.setId === id && isUndoing(snapshot, m)))
    .flatMap(({ revert }) => revert ?? []);

/** A config that was rolled back is retried only as `awaitsRetry` says: each attempt takes a component down. */
export function mayTryConfig(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const rejection = currentRejection(machine);
  return (
    rejection === undefined ||
    (awaitsRetry(snapshot, machine) && isMachineReady(machine)) ||
    (rejection.rolledBack !== true && snapshot.now.getTime() - rejection.at.getTime() >= REJECTED_RETRY_MS)
  );
}

export function describeRejection({ message, rolledBack, failedInstalls }: ConfigRejection): string {
  if (rolledBack === true) {
    return `was rolled back to its previous config: ${message}`;
  }
  return failedInstalls === undefined ? `rejected its config: ${message}` : message;
}

/** Finds the machine whose failed config halted each set's rollout, by set ID. A machine's first config halts nothing. */
export const haltedRollouts = oncePer(
  (snapshot: ClusterSnapshot): ReadonlyMap<string, MachineView> =>
    new Map(
      rolloutMachines(snapshot)
        .filter((m) => {
          const rejection = currentRejection(m);
          const isInstalled = m.installation === 'ConfigApplied' && m.facts?.contact !== 'maintenance';
          return rejection !== undefined && (rejection.rolledBack === true || (isInstalled && !m.locked));
        })
        .map((m) => [m.setId, m]),
    ),
);

/** A machine lock blocks config changes, but not the first config. */
export const isHeldByLock = ({ locked, installation, configHash, desiredConfigHash }: MachineView): boolean =>
  locked && installation === 'ConfigApplied' && configHash !== desiredConfigHash;

/** Whether the machine is installing Talos, or has just accepted a config and has not been wiped since. */
export const isSettling = (
  { now }: ClusterSnapshot,
  { configAppliedAt, resetSentAt, facts }: MachineView,
): boolean =>
  facts?.stage === 'installing' ||
  (resetSentAt === undefined &&
    configAppliedAt !== undefined &&
    now.getTime() - configAppliedAt.getTime() < CONFIG_SETTLE_MS);

/** Whether the machine's new config waits for the maintenance window. An unhealthy machine may need it as a repair. */
export const configAwaitsWindow = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  awaitedWindow(snapshot) !== undefined &&
  machine.needsNoWindow !== true &&
  isMachineReady(machine) &&
  machine.configChange === undefined &&
  machine.kubernetes.sent === undefined;

/** Whether a configured machine needs a new config. It may be booting: a bad config can keep a boot from finishing. */
export const needsLiveConfig = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.configHash !== machine.desiredConfigHash &&
  machine.facts?.contact === 'configured' &&
  (machine.facts.stage === 'running' || machine.facts.stage === 'booting') &&
  machine.awaitsImage !== true &&
  mayTryConfig(snapshot, machine) &&
  !isHeldByLock(machine) &&
  !waitsForReboot(machine) &&
  !awaitsUpgrade(snapshot, machine);

/**
 * Whether workers wait for the control plane to finish a phase of a CA rotation. A worker's Talos API gets its
 * certificate, and the CAs that it trusts, from any control-plane machine, and keeps them for up to 12 hours.
 */
export const workersAwaitIssuers = (snapshot: ClusterSnapshot): boolean =>
  snapshot.cluster.caRotation?.turnsLeft !== undefined &&
  activeMachines(snapshot).some(
    (m) =>
      m.role === 'control-plane' &&
      m.installation === 'ConfigApplied' &&
      (m.configHash !== m.desiredConfigHash || m.configChange !== undefined),
  );
