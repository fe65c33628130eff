/** Compares each machine's applied config with its desired config. */
import { oncePer } from '../../shared/once-per';
import {
  activeMachines,
  type ClusterSnapshot,
  type ClusterView,
  type ConfigRejection,
  type MachineView,
} from '../model/cluster-snapshot';
import { isMachineReady } from './machine-health';
import { awaitsUpgrade } from './observe-talos-versions';
import { awaitedWindow } from './observe-window';

/** A machine that is still in maintenance mode this long after accepting a config has not installed it. */
export const CONFIG_SETTLE_MS = 30_000;
/** Delay before a rejected config is sent again, in case the machine has changed. A different config is sent at once. */
export const REJECTED_RETRY_MS = 10 * 60_000;
/** After this many failed Talos installations, a machine's config counts as rejected. */
export const INSTALL_ATTEMPTS = 3;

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

/** A config that was rolled back is never retried automatically: each attempt takes a component down. */
export function mayTryConfig({ now }: ClusterSnapshot, machine: MachineView): boolean {
  const rejection = currentRejection(machine);
  return (
    rejection === undefined ||
    (rejection.rolledBack !== true && now.getTime() - rejection.at.getTime() >= REJECTED_RETRY_MS)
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
      activeMachines(snapshot)
        .filter((m) => {
          const rejection = currentRejection(m);
          const isInstalled = m.configAppliedAt !== undefined && m.facts?.contact !== 'maintenance';
          return rejection !== undefined && (rejection.rolledBack === true || (isInstalled && !m.locked));
        })
        .map((m) => [m.setId, m]),
    ),
);

/** A machine lock blocks config changes, but not the first config. */
export const isHeldByLock = ({
  locked,
  configAppliedAt,
  configHash,
  desiredConfigHash,
}: MachineView): boolean => locked && configAppliedAt !== undefined && configHash !== desiredConfigHash;

export const waitsForReboot = ({ configRejection, configHash, desiredConfigHash }: MachineView): boolean =>
  configRejection?.needsReboot === true &&
  configRejection.hash === desiredConfigHash &&
  configHash !== desiredConfigHash;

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
      m.configAppliedAt !== undefined &&
      (m.configHash !== m.desiredConfigHash || m.configChange !== undefined),
  );
