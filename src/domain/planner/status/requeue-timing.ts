/** Decides how long to wait before a cluster is reconciled again. */
import type { ClusterPlan, Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { isMachineReady } from '../observe/health/machine-health';
import { controlPlaneRemovals } from '../observe/etcd/control-plane-removals';
import { openTrials } from '../observe/changes/open-trials';
import { isUpgrading } from '../observe/changes/observe-talos-versions';
import type { ConditionDraft } from '../../shared/condition';
import { isTrue } from './condition-queries';
import { isRestarting } from './cluster-state';
import { awaitsHandshake } from './workload-network-condition';

/** Booting machines are polled, because they send no notifications. */
const BOOT_POLL_MS = 1_000;
/** The poll delay for a rebooting machine, as a share of its downtime so far. The next machine is waiting for it. */
const SHARE_OF_REBOOT = 0.1;
const MIN_POLL_MS = 100;
/** A fallback poll interval, in case a provider's report is missed. */
const PROVIDER_POLL_MS = 10_000;
/** A fallback poll interval, in case the notification that a backup has ended is missed. */
const BACKUP_POLL_MS = 30_000;
/** The health probes of an idle cluster do not read KubeSpan peers. */
const HANDSHAKE_POLL_MS = 10_000;
/** Upper bound on the time a machine takes to install and boot. */
const BOOT_LIMIT_MS = 15 * 60_000;
/** The longest time between probes of any cluster. */
const MAX_POLL_MS = 60_000;
/** The time between full reconciles of an idle cluster. Its machines get cheap health probes in between. */
export const IDLE_RESYNC_MS = 30 * 60_000;

export function requeueAfter(
  snapshot: ClusterSnapshot,
  conditions: readonly ConditionDraft[],
  waiting: Contribution['waiting'],
): number {
  const isChanging =
    snapshot.machines.some((m) => !m.gone && m.configChange !== undefined) || openTrials(snapshot).length > 0;
  if (isTrue(conditions, 'Ready') && waiting.length === 0 && !isChanging) {
    return awaitsHandshake(snapshot) ? HANDSHAKE_POLL_MS : MAX_POLL_MS;
  }
  const rebootingMs = msSinceReboot(snapshot);
  if (rebootingMs !== undefined) {
    return Math.min(BOOT_POLL_MS, Math.max(MIN_POLL_MS, rebootingMs * SHARE_OF_REBOOT));
  }
  const isReady = isTrue(conditions, 'Ready');
  const moving =
    snapshot.machines.some((m) => !m.gone && (!isReady || isBooting(snapshot, m))) ||
    isChanging ||
    isRestarting(snapshot) ||
    controlPlaneRemovals(snapshot).some((removal) => !removal.handedOver);
  return moving ? BOOT_POLL_MS : PROVIDER_POLL_MS;
}

/** During a deletion only resets and a silent etcd need polling: backups and providers trigger a reconcile themselves. */
export function requeueDeletion({ machines, requests }: ClusterSnapshot, awaitsBackup: boolean): number {
  if (awaitsBackup && machines.some(({ facts }) => facts?.etcd !== undefined)) {
    return BACKUP_POLL_MS;
  }
  const handedOver = new Set(
    requests.flatMap(({ id, gateOpenedAt }) => (gateOpenedAt === undefined ? [] : id)),
  );
  return machines.every(({ requestId = '' }) => handedOver.has(requestId)) ? PROVIDER_POLL_MS : BOOT_POLL_MS;
}

function msSinceReboot(snapshot: ClusterSnapshot): number | undefined {
  const { machines, now } = snapshot;
  const rebooting = machines.filter(
    (m) => isUpgrading(m) && !openTrials(snapshot).some(({ machine }) => machine === m),
  );
  const sent = rebooting.flatMap(({ upgrade }) => upgrade?.sentAt.getTime() ?? []);
  return sent.length === 0 ? undefined : now.getTime() - Math.max(...sent);
}

/** A machine counts as booting only for a limited time, so that fast polling ends if it stays down. */
function isBooting({ now }: ClusterSnapshot, machine: MachineView): boolean {
  const { configAppliedAt } = machine;
  const isRecent = configAppliedAt === undefined || now.getTime() - configAppliedAt.getTime() < BOOT_LIMIT_MS;
  return isRecent && !isMachineReady(machine);
}

/** Lets the delay between reconciles grow while they find nothing new. */
export function allowBackoff(snapshot: ClusterSnapshot, plan: ClusterPlan): ClusterPlan {
  const { steps, requeueAfterMs = MAX_POLL_MS } = plan;
  return steps.length > 0 || requeueAfterMs >= MAX_POLL_MS || msSinceReboot(snapshot) !== undefined
    ? plan
    : { ...plan, longestWaitMs: MAX_POLL_MS };
}
