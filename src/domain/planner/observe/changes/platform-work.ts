/** Tells the platform's upgrades and reboots from a tenant's. Only the platform's wait for disruption budgets without a limit. */
import { nextAttempt } from '../../../clusters/maintenance-window';
import { firstFew } from '../../../shared/first-few';
import { formatTime } from '../../../shared/format-time';
import { talosVersionState } from './observe-talos-versions';
import { isRequested } from './observe-window';
import { rolloutMachines } from '../supply/member-machines';
import type { BlockedDrain } from '../../model/stored/rollout';
import type { ClusterSnapshot, ClusterView, MachineView } from '../../model/cluster-snapshot';

export const DISRUPTION_BUDGET = 'DisruptionBudget';

type Kind = BlockedDrain['kind'];

/** Whether the platform chose the target Talos version, and not every machine has been seen to run it. */
export const isPlatformUpgradeOpen = ({
  cluster: { maintenance, spec },
}: {
  readonly cluster: Pick<ClusterView, 'maintenance' | 'spec'>;
}): boolean =>
  maintenance?.platformVersions?.includes('talosVersion') === true &&
  maintenance.reachedTalos !== spec.talosVersion;

/** A machine that also needs another image is upgraded for its tenant. */
const awaitsPlatformUpgrade = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  isPlatformUpgradeOpen(snapshot) &&
  talosVersionState(machine, snapshot.cluster.spec.talosVersion) === 'behind' &&
  (machine.wantedSchematic === undefined ||
    (machine.facts?.schematicId ?? machine.wantedSchematic) === machine.wantedSchematic);

export const goalOf = ({ cluster }: ClusterSnapshot, machine: MachineView, kind: Kind): string =>
  ({
    upgrade: cluster.spec.talosVersion,
    config: machine.desiredConfigHash,
    renewal: machine.history.bootId ?? '',
  })[kind];

/** The recorded block, if it was of work that is still wanted. Its machine may have finished since. */
export function currentBlock(
  snapshot: ClusterSnapshot,
  kind: Kind,
): (BlockedDrain & { machine: MachineView }) | undefined {
  const block = snapshot.cluster.maintenance?.blockedDrain;
  const machine = block && rolloutMachines(snapshot).find(({ id }) => id === block.machineId);
  return machine !== undefined && block?.kind === kind && block.goal === goalOf(snapshot, machine, kind)
    ? { ...block, machine }
    : undefined;
}

/** The block of a reboot in the machine's set, also if the config has changed since. `planBlockEnd` removes it. */
function rebootBlockOf(snapshot: ClusterSnapshot, { setId }: MachineView): BlockedDrain | undefined {
  const block = snapshot.cluster.maintenance?.blockedDrain;
  const isInSet = rolloutMachines(snapshot).some((m) => m.id === block?.machineId && m.setId === setId);
  return block?.kind === 'config' && isInSet ? block : undefined;
}

/**
 * Whether the machine goes down for the platform. So it does if its config has a change of the platform, whatever a
 * tenant has added to it.
 */
export function isPlatformWork(snapshot: ClusterSnapshot, machine: MachineView, kind: Kind): boolean {
  if (kind !== 'config') {
    return kind === 'renewal' || awaitsPlatformUpgrade(snapshot, machine);
  }
  const { maintenance, caRotation } = snapshot.cluster;
  const block = rebootBlockOf(snapshot, machine);
  if (block !== undefined && (currentBlock(snapshot, kind) !== undefined || !isOverridden(snapshot, block))) {
    return true;
  }
  const { startedAt, requestedAt } = maintenance ?? {};
  const isStartedEarly = startedAt !== undefined && requestedAt !== undefined && startedAt >= requestedAt;
  const isCarried = block === undefined && carriesPlatformChange(snapshot, machine);
  // A CA rotation begins once all machines have their config. From then on it keeps new workers out, and must finish.
  return caRotation?.turnsLeft === undefined && (!isRequested(snapshot) || isStartedEarly || isCarried);
}

/** Whether a request started the platform's pending config change, and the machine lacks more than the tenant's patches. */
const carriesPlatformChange = (
  { cluster }: ClusterSnapshot,
  { goodConfigHash, configHash }: MachineView,
): boolean => cluster.maintenance?.carried !== undefined && goodConfigHash !== configHash;

/** Whether the config for which the platform reboots the machine also has a change that a tenant waits for. */
export function holdsTenantChange(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const block = rebootBlockOf(snapshot, machine);
  if (block === undefined) {
    const { hasTenantChange, carried } = snapshot.cluster.maintenance ?? {};
    return hasTenantChange === true || carried?.hasTenantChange === true;
  }
  const isChanged = currentBlock(snapshot, 'config') === undefined && isRequested(snapshot);
  return block.holdsTenantChange === true || isChanged;
}

function isOverridden({ cluster }: ClusterSnapshot, { since }: BlockedDrain): boolean {
  const at = cluster.maintenance?.budgetsOverriddenAt;
  return at !== undefined && at >= since;
}

/** An override covers the work that was blocked when it was made, on all machines. */
export function areBudgetsOverridden(snapshot: ClusterSnapshot, kind: Kind): boolean {
  const block = currentBlock(snapshot, kind);
  return block !== undefined && isOverridden(snapshot, block);
}

export interface BudgetHold {
  readonly kind: 'budget';
  readonly block: BlockedDrain;
  readonly machine: MachineView;
  readonly retryAt: Date;
}

/** The blocked work whose machine still has to go down, also while it is being tried again. */
export function blockedWork(snapshot: ClusterSnapshot): BudgetHold | undefined {
  const recorded = snapshot.cluster.maintenance?.blockedDrain;
  const block = recorded && currentBlock(snapshot, recorded.kind);
  if (block === undefined) {
    return undefined;
  }
  const { machine, kind, at } = block;
  const isDue =
    kind === 'upgrade'
      ? awaitsPlatformUpgrade(snapshot, machine)
      : kind === 'renewal' || machine.configHash !== machine.desiredConfigHash;
  return isDue && !machine.locked
    ? { kind: 'budget', block, machine, retryAt: nextAttempt(snapshot.cluster.spec.maintenanceWindow, at) }
    : undefined;
}

/** Holds blocked work of that kind, or else an upgrade or a config, until its next attempt is due or someone starts it. */
export function budgetHoldOf(snapshot: ClusterSnapshot, kind?: Kind): BudgetHold | undefined {
  const hold = blockedWork(snapshot);
  const kinds = kind === undefined ? ['upgrade', 'config'] : [kind];
  if (hold === undefined || !kinds.includes(hold.block.kind)) {
    return undefined;
  }
  const startedAt = snapshot.cluster.maintenance?.startedAt;
  return snapshot.now >= hold.retryAt || (startedAt !== undefined && startedAt >= hold.block.at)
    ? undefined
    : hold;
}

export const describeBudgets = (budgets: readonly string[]): string =>
  `PodDisruptionBudget ${firstFew(budgets)}`;

export const describeBudgetHold = ({ block, machine, retryAt }: Omit<BudgetHold, 'kind'>): string =>
  `blocked by ${describeBudgets(block.budgets)} on ${machine.hostname}; the next attempt is at ${formatTime(retryAt)}`;
