/** The planner's input: a point-in-time view of one cluster, as plain data. */
import type { ProviderRoom } from '../../capacity/spare-room';
import type { AutoscaleRange, PoolSettings } from '../../clusters/cluster-spec';
import type { Turnover } from '../../clusters/turnover';
import type { Departure } from '../../machines/departure';
import type { ProviderHealth } from '../../providers/evaluate-heartbeat';
import type { MachineQuota } from '../../quota/machine-quotas';
import type { Hold } from '../../shared/hold';
import type { MachineShape, SizeTier } from '../../sizes/size-tiers';
import type { UnregisteredSchematic } from '../../schematic/schematic';
import type { GrowthLimit } from './autoscaling-view';
import type {
  ClusterBackupsView,
  ClusterEtcdView,
  ClusterHealthView,
  ClusterHoldsView,
  ClusterIdentityView,
  ClusterNetworkView,
  ClusterNodesView,
  ClusterRolloutView,
  ClusterSecretsView,
} from './cluster-view';
import type {
  MachineConfigView,
  MachineIdentityView,
  MachineInstallationView,
  MachineMarksView,
  MachineNetworkView,
  MachineProbeView,
  MachineRemovalView,
  MachineRepairView,
  MachineUpgradeView,
} from './machine-view';
import type { MoveSide, RequestPlacement } from './move-view';
import { oncePer } from '../../shared/once-per';
import type { ConfigRejection } from './stored/machine-config';
import type { StoredCluster, StoredMachine } from './stored/columns';
import type { RecoveryView } from './stored/holds';
import type { Stored } from '../../shared/stored';
import type { ManifestFailure } from './stored/manifests';
import type { RequestPhase } from '../../providers/request-phases';

export interface ClusterView
  extends
    StoredCluster,
    ClusterIdentityView,
    ClusterNetworkView,
    ClusterSecretsView,
    ClusterHoldsView,
    ClusterRolloutView,
    ClusterHealthView,
    ClusterEtcdView,
    ClusterBackupsView,
    ClusterNodesView {
  readonly recovery: RecoveryView | undefined;
}

/** The provider that creates a machine set's machines, and the size and settings that it is asked for. */
export interface SetSupply {
  readonly providerId: string;
  /** Absent for a managed control plane. */
  readonly className?: string;
  /** Set if the machines come from a class that the platform offers. */
  readonly offeredClass?: string;
  readonly shape: MachineShape;
}

/** A set has the other four as its parallelisms, its turnover and its drain limit, of which the last two outlast its removal. */
export type PlannedSettings = Omit<
  PoolSettings,
  'updateStrategy' | 'upgradeStrategy' | 'deleteStrategy' | 'drainTimeoutSeconds'
>;

export interface MachineSetView extends PlannedSettings {
  readonly id: string;
  readonly name: string;
  readonly role: 'control-plane' | 'worker';
  readonly sourceKind: 'managed' | 'machines' | 'class';
  readonly replicas: number;
  /** Set if the autoscaler chooses `replicas`. */
  readonly autoscale?: AutoscaleRange;
  readonly growthLimit?: GrowthLimit;
  /** The hostnames of the machines that held a claimed local volume when the autoscaler wanted to remove them. */
  readonly volumeHolders?: readonly string[];
  /** The machine set was removed from the template, and is deleted with its last machine. */
  readonly retired: boolean;
  /** The provider of the set's new machines. Absent if the set lists machine IDs, or its class or provider is missing. */
  readonly supply?: SetSupply;
  readonly requestSet?: RequestSetView;
  /** The config failure that made this machine set revert to its last good patches. */
  readonly revert?: ConfigRejection;
  /** A config has failed that had other changes too. Only new and restored machines get the last good patches. */
  readonly sparesNewMachines?: true;
  /** Only for a managed control plane: the tenant's patches and features are those that every machine last applied. */
  readonly hasProvenPatches?: true;
  /** How many of the set's machines may upgrade at once. */
  readonly upgradeParallelism: number;
  /** How many of the set's machines may take a config change at once. */
  readonly updateParallelism: number;
  readonly turnover?: Turnover;
  /** How long the drain of one of the set's machines may take; absent for the default. */
  readonly drainLimitMs?: number;
  /** The Image Factory schematic for the set's new machines; absent for the default image. */
  readonly schematicId?: string;
  /** The set's image is not available from the Image Factory yet. */
  readonly awaitsImage?: true;
  /** The machine IDs that the template lists for this set. Empty if a provider supplies its machines. */
  readonly wantedMachineIds: readonly string[];
  /** Only if the set selects by label: the IDs of the members that it has dropped, in the order in which they would return. */
  readonly unselectedIds?: readonly string[];
}

export interface RequestSetView {
  readonly id: string;
  readonly replicas: number;
  /** The machine set now asks for another size or settings than its provider was last told. */
  readonly reshaped: boolean;
}

export interface MachineRequestView {
  readonly id: string;
  readonly name: string;
  readonly setId: string;
  readonly phase: RequestPhase;
  readonly createdAt: Date;
  /** No provider agent has claimed the machine request, so the provider has nothing to clean up. */
  readonly neverClaimed: boolean;
  /** When it left its provider's queue. Absent if an earlier release had claimed it. */
  readonly firstClaimedAt?: Date;
  readonly machineId?: string;
  /** The class that a worker was requested with. */
  readonly className?: string | undefined;
  readonly offeredClass?: string;
  /** When its removal began. Withdrawing a worker's removal clears it. Rules use `read-departure.ts` to read it. */
  readonly deprovisionRequestedAt?: Date;
  /** The input of `readDeparture`. Rules use the machine's `departure`. */
  readonly storedDeparture?: Departure;
  readonly gateOpenedAt?: Date;
  /** The machine was handed to its provider without a reset, so that its local volumes are kept. */
  readonly keepsLocalVolumes?: true;
  /** Its provider has no power operations, and so deletes a machine's disks with it. */
  readonly keepsNoDisks?: true;
  /** The provider must not destroy the machine while it may be running. */
  readonly onlyIfStopped?: true;
  readonly providerHealth?: ProviderHealth;
  /** Its provider's latest heartbeat. */
  readonly providerSeenAt?: Date;
  /** A user forced the machine's deletion without waiting for its offline provider. */
  readonly endForced?: Hold;
  /** The provider cannot prove that the machine is ours, so its owner must approve the deletion or forget it. */
  readonly undecided?: UndecidedDeletion;
  readonly lastError?: string;
  /** The provider's latest failure was for lack of capacity or of its own quota. */
  readonly lacksCapacity?: true;
  /** The provider failed permanently to create the machine, and the request is not retried. */
  readonly givenUp: boolean;
  /** The machine was requested with another size, class or settings than its set now asks for. */
  readonly outdated: boolean;
  /** The Talos release that it was requested with. */
  readonly talosVersion?: string | undefined;
  /** The size that an outdated machine has. */
  readonly formerShape?: MachineShape | undefined;
  readonly moveSide: MoveSide;
  readonly placement: RequestPlacement;
  /** An operator has declared the provider of this control-plane machine lost. */
  readonly isAtLostSite?: true;
}

export interface UndecidedDeletion {
  /** The provider belongs to the platform, so the decision is a platform operator's. */
  readonly ofPlatform: boolean;
  /** The time of an approval that was not passed on to the provider yet. */
  readonly approvedAt?: Date;
}

export interface MachineView
  extends
    StoredMachine,
    MachineIdentityView,
    MachineProbeView,
    MachineNetworkView,
    MachineInstallationView,
    MachineConfigView,
    MachineUpgradeView,
    MachineMarksView,
    MachineRepairView,
    MachineRemovalView {}

/** The replacement of an unhealthy machine, and its outcome. */
export interface RemediationView {
  readonly id: string;
  readonly setId: string;
  readonly requestId: string;
  readonly hostname: string;
  readonly replacementRequestId?: string;
  /** A person asked for the replacement of a healthy machine. */
  readonly isRequested?: true;
  /** The position of this machine replacement in a series of consecutive attempts, from 1. */
  readonly attempt: number;
  readonly startedAt: Date;
  readonly endedAt?: Date;
}

/** Whether a machine that the template lists by ID is free, in use or unknown. */
export interface WantedMachineView {
  readonly machineId: string;
  readonly setId: string;
  readonly hostname: string;
  readonly availability: 'free' | 'allocated' | 'taken' | 'absent';
}

/** A manifest that is in the template, or was removed from it. */
export interface ManifestView {
  readonly name: string;
  readonly mode: 'full' | 'one-time';
  readonly need: 'application' | 'removal' | 'nothing';
  /** Applying it begins a planned restart of konnectivity's agent on each Node, for direct routes or other images. */
  readonly restartsAgents?: true;
  readonly appliedAt?: Date;
  /** Set while applying the manifest fails. A `final` failure means that the API server rejects the manifest as written. */
  readonly failure?: Stored<typeof ManifestFailure>;
}

export interface SetAsideMachine {
  readonly requestId: string;
  readonly hostname: string;
  readonly since: Date;
  /** It stays for its claimed local volumes, and not for a protection. */
  readonly hasVolumes?: true;
}

export interface ClusterSnapshot {
  readonly now: Date;
  /** How long a starting machine may go without progress; absent for the default. */
  readonly startupLimitMs?: number;
  /** The CIDRs in which no worker of a managed cluster may have an address. */
  readonly platformNetworks?: readonly string[];
  /** The operator has turned upgrades by replacement off. */
  readonly upgradesInPlace?: true;
  /** The operator runs the installation without a backup store. */
  readonly backupsOff?: true;
  /** The room at the control plane's provider. It is read only while an upgrade's new machine has no config. */
  readonly providerRoom?: ProviderRoom | undefined;
  readonly cluster: ClusterView;
  /** The cluster's machine sets in template order, with the control plane first. */
  readonly sets: readonly MachineSetView[];
  readonly requests: readonly MachineRequestView[];
  readonly machines: readonly MachineView[];
  /** The failed new machines that a protection keeps outside the cluster. They are in no other list. */
  readonly setAside?: readonly SetAsideMachine[] | undefined;
  /** The tenant's quotas. They are read only while a pool changes. */
  readonly quotas?: readonly MachineQuota[] | undefined;
  /** The platform's sizes, from small to large; absent for the built-in ones. */
  readonly sizes?: readonly SizeTier[] | undefined;
  readonly wanted: readonly WantedMachineView[];
  readonly unregistered: readonly UnregisteredSchematic[];
  readonly manifests: readonly ManifestView[];
  /** Machine replacements, oldest first. Finished ones are included while they count toward the retry limit. */
  readonly remediations: readonly RemediationView[];
  /** During a cluster's deletion, whether its discovery records were removed or the attempt timed out. */
  readonly affiliatesCleaned: boolean;
}

export const controlPlaneSet = (s: ClusterSnapshot): MachineSetView | undefined =>
  s.sets.find((set) => set.role === 'control-plane');

/** Whether the cluster is in service, so that disruptions and joins can affect users. */
export const isInService = ({ cluster }: ClusterSnapshot): boolean =>
  cluster.bootstrappedAt !== undefined && cluster.wasReady;

/** Whether a user has locked the machine, or excluded it from replacement. */
export const isProtected = ({ locked, kept }: MachineView): boolean => locked || kept !== undefined;

/** Lists the workers that a set no longer lists by ID. They are wiped and returned to their owner. */
export function unnamedWorkers(s: ClusterSnapshot, set: MachineSetView): readonly MachineView[] {
  if (set.role !== 'worker' || set.sourceKind !== 'machines') {
    return [];
  }
  return s.machines.filter((m) => m.setId === set.id && !listedIds(set).has(m.id));
}

/** Indexes machines by request ID, which keeps planning linear in the number of machines. */
export const machinesByRequest = oncePer(
  (s: ClusterSnapshot): ReadonlyMap<string, MachineView> =>
    new Map(s.machines.flatMap((m) => (m.requestId === undefined ? [] : [[m.requestId, m] as const]))),
);

const indexRequests = oncePer(
  (s: Pick<ClusterSnapshot, 'requests'>) => new Map(s.requests.map((r) => [r.id, r])),
);

export const requestOf = (
  s: Pick<ClusterSnapshot, 'requests'>,
  id: string | undefined,
): MachineRequestView | undefined => (id === undefined ? undefined : indexRequests(s).get(id));

/** The IDs of the machines that a set lists. */
export const listedIds = oncePer((set: MachineSetView): ReadonlySet<string> => new Set(set.wantedMachineIds));
