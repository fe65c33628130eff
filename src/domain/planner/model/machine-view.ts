/** The parts of `MachineView`, by feature. Their keys are required, so a builder that forgets one does not compile. */
import type { ComponentVersions, KubernetesComponent } from '../../kubernetes/components';
import type { ConfigChange } from '../../machines/config-change';
import type { Departure } from '../../machines/departure';
import type { InstallFailure } from '../../link/install-failure';
import type { InstallationState, Rejoin } from '../../machines/installation';
import type { InstallerRun } from '../../machines/installer-run';
import type { MachineFacts } from '../../machines/machine-facts';
import type { Presence } from '../../machines/machine-presence';
import type { Repair, RepairRequest } from '../../machines/repair';
import type { ComponentInstances } from '../../machines/component-instances';
import type { Hold } from '../../shared/hold';

export interface MachineIdentityView {
  readonly id: string;
  readonly setId: string;
  readonly role: 'control-plane' | 'worker';
  readonly hostname: string;
  readonly requestId: string | undefined;
  readonly failureDomain: string | undefined;
  /** It was requested with a data disk. */
  readonly hasDataDisk: true | undefined;
  /** The memory that it was requested with; undefined if it has no request. */
  readonly memoryBytes: number | undefined;
}

export interface MachineProbeView extends Presence {
  /** The provider destroyed the machine, or it is otherwise confirmed to be absent; see `isGone`. */
  readonly gone: boolean;
  readonly firstSeenAt: Date;
  readonly facts: MachineFacts | undefined;
  readonly factsAt: Date | undefined;
}

export interface MachineNetworkView {
  /** The machine is connected through SideroLink. */
  readonly linked: true | undefined;
  /** The machine would connect to the cluster's own gateway port, and the cluster has none. */
  readonly awaitsGatewayPort: true | undefined;
}

export interface MachineInstallationView {
  readonly installation: InstallationState;
  /** The Image Factory schematic that the template asks for. If undefined, the machine keeps its current image. */
  readonly wantedSchematic: string | undefined;
  /** The machine's image is not available from the Image Factory yet. */
  readonly awaitsImage: true | undefined;
  readonly imageReplacement: ImageReplacement | undefined;
  /** The latest failure in its kernel log. A tenant must not see the message if the platform runs the machine. */
  readonly installFailure: InstallFailure | undefined;
  /** Undefined unless its provider can make it join again. */
  readonly rejoin: Rejoin | undefined;
}

/** The latest attempt to upgrade a machine in maintenance mode to the image that its template asks for. */
export interface ImageReplacement {
  readonly schematicId: string;
  readonly at: Date;
  /** Why the machine refused the upgrade, or its installer failed. */
  readonly failure?: string;
}

export interface MachineConfigView {
  /** A hash of the inputs of the config that the machine last accepted. */
  readonly configHash: string | undefined;
  /** When it accepted that config. To learn whether it has accepted one, use `installation`. */
  readonly configAppliedAt: Date | undefined;
  /** A hash of the inputs of the config that the machine should have. */
  readonly desiredConfigHash: string;
  /** After a rollback, a rejection or a call for a reboot, the hash of the desired config with the last good patches. */
  readonly goodConfigHash: string | undefined;
  /** The desired config only starts or stops the autoscaler, or completes a new machine's with its serving chain. */
  readonly needsNoWindow: true | undefined;
  /** The desired config still has a trustd token or discovery identity that a rotation is replacing. */
  readonly keepsRetiring: true | undefined;
  /** The desired config renames a flag with which the controller manager exits on Talos 1.14. */
  readonly renamesNodeMask: true | undefined;
  /**
   * Set on a control-plane machine while the template has patches that are not verified. A new machine's are `deferred`
   * until the machine that it replaces has left, unless they are `needed` for its boot. Any other's are `due`.
   */
  readonly newPatches: 'deferred' | 'needed' | 'due' | undefined;
  /** The desired config is for the cluster's last working release, instead of the template's. */
  readonly hasWorkingRelease: true | undefined;
  readonly configRejection: ConfigRejection | undefined;
  readonly configChange: ConfigChange | undefined;
}

/** Why the latest config failed on a machine. */
export interface ConfigRejection {
  /** A hash of the rejected config's inputs, which shows whether the desired config has changed since. */
  readonly hash: string;
  readonly message: string;
  readonly at: Date;
  /** The machine's new config is valid, but waits for a scheduled reboot. */
  readonly needsReboot?: true;
  /**
   * Talos rejected the config at the first attempt since it changed or a retry was requested. Earlier releases did not
   * record this, so upgrading Quorate lifts no halt.
   */
  readonly rejectedAtOnce?: true;
  /** The machine became unhealthy with the new config, and was rolled back to its previous one. */
  readonly rolledBack?: true;
  /** The only evidence against the config was that it was not verified in time. */
  readonly timedOut?: true;
  /** After such a timeout, the machine stayed unhealthy with its previous config too. */
  readonly curedNothing?: true;
  /** In the record of a set that reverted: it did so only for new and restored machines. */
  readonly onlyNewMachines?: true;
  /** In such a record: the ID of the machine whose halt protects the running ones. */
  readonly haltedOn?: string;
  /** How often this config has been rolled back on the machine. */
  readonly rollbacks?: number;
  /** How often installing Talos with this config failed, leaving the machine in maintenance mode. */
  readonly failedInstalls?: number;
}

export interface MachineUpgradeView {
  readonly upgrade: SentUpgrade | undefined;
  readonly upgradeReplacement: UpgradeReplacement | undefined;
  /** It may be from an earlier boot; see `pendingRun`. */
  readonly installerRun: InstallerRun | undefined;
  readonly kubernetes: MachineKubernetes;
}

/** The decision to bring a Talos patch release to the only control-plane machine by replacing it. */
export interface UpgradeReplacement {
  /** `in-place`: no new machine could be had, so this one reboots into the release. */
  readonly state: 'running' | 'in-place';
  readonly target: string;
  readonly at: Date;
}

/** A Talos upgrade or config reboot in progress. Recorded before the call, and removed when the machine is back. */
export interface SentUpgrade {
  readonly kind: 'upgrade' | 'config';
  readonly target: string;
  readonly sentAt: Date;
  readonly schematicId?: string;
  /** The machine's boot ID before the upgrade. A different boot ID means that it has rebooted. */
  readonly bootId: string;
  /** Any installer that ran for it is in `installerRun`. Releases up to 0.7 did not record that. */
  readonly recordsInstaller?: true;
  readonly failure?: 'RolledBack' | 'UpgradeTimedOut';
  /** This machine was not touched. The one that was to replace it failed in this way. Only release 0.7.0 stored this. */
  readonly successorFault?: string;
}

/** A machine's configured Kubernetes versions and upgrade progress. */
export interface MachineKubernetes {
  readonly versions: ComponentVersions;
  /** The latest pull of Kubernetes images for an upgrade. Images are pulled before any component restarts. */
  readonly images?: PulledImages;
  /** The Kubernetes component being upgraded. Recorded before its config is sent, and removed once it is ready. */
  readonly sent?: SentComponent;
  /** When the kubelet was last restarted to register its Node again. Recorded before the restart. */
  readonly kubeletRestartedAt?: Date;
}

/** An upgrade of Kubernetes components that was sent to a machine in one config. */
export interface SentComponent {
  readonly component: KubernetesComponent;
  /** The other components that the same config upgrades. */
  readonly others?: readonly KubernetesComponent[];
  /** What ran before the upgrade. Absent if an earlier release sent it. */
  readonly baseline?: ComponentInstances;
  readonly target: string;
  readonly sentAt: Date;
  /** Identifies the kubelet process from before the upgrade, by when it became healthy. Absent if it is not restarted. */
  readonly replaces?: string;
  readonly failure?: ComponentFailure;
}

export type ComponentFailure = 'ComponentTimedOut' | 'ComponentRefused';

export interface PulledImages {
  readonly version: string;
  readonly at: Date;
  readonly failure?: string;
  /** APIs that the target Kubernetes version removes but clients still use, and when that was first seen. */
  readonly dropped?: { readonly names: readonly string[]; readonly since: Date };
}

export interface MachineMarksView {
  /** The template or an operator locked the machine against changes. */
  readonly locked: boolean;
  /** A user excluded the machine from automatic replacement. */
  readonly kept: Hold | undefined;
  readonly replacementAsked: Hold | undefined;
  /** A user forced the machine's removal to go on without a drain. */
  readonly drainSkipAsked: Hold | undefined;
  /** An operator's request to repair the machine. It stays until its outcome is known. */
  readonly repairAsked: RepairRequest | undefined;
}

export interface MachineRepairView {
  readonly repair: Repair | undefined;
  /** An open circuit breaker pauses this machine's remediation. */
  readonly remediationPaused: true | undefined;
}

export interface MachineRemovalView {
  /** The state of a worker's removal. A control-plane machine has `removal` instead, and is always in service here. */
  readonly departure: Departure;
  readonly removal: Removal | undefined;
  readonly drain: NodeDrain | undefined;
  /** When the machine last accepted a reset call. */
  readonly resetSentAt: Date | undefined;
  readonly resetAttempts: ResetAttempts | undefined;
}

/** When a control-plane machine's removal reached each stage that probes cannot show. */
export interface Removal {
  /** When the removal of a machine listed by ID was requested. Other machines use their request's deprovision time. */
  readonly requestedAt?: Date;
  /** When the machine was first told to leave etcd. After a timeout, a peer removes it. */
  readonly leaveAskedAt?: Date;
  /** When the machine was first seen missing from the etcd member list. */
  readonly leftAt?: Date;
  /** When it was given up as a new machine that had failed. */
  readonly failedAt?: Date;
  /** When such a machine, which is protected, was last told to shut down. */
  readonly shutDownAt?: Date;
}

/** The progress of a drain: the machine's Node is cordoned and its pods are being evicted. */
export interface NodeDrain {
  readonly startedAt: Date;
  readonly triedAt: Date;
  /** The pods that remained after the latest eviction attempt, as `namespace/name`, or else the attached volumes. */
  readonly left: readonly string[];
  /** The PodDisruptionBudgets that refused the latest evictions, as `namespace/name`. */
  readonly budgets?: readonly string[];
  /** The creation time of the newest pod that the drain found at first, by the API server's clock. */
  readonly newestPodAt?: string | undefined;
  /** When a budget last refused an eviction. */
  readonly blockedAt?: Date;
  /** When an attempt last failed. */
  readonly failedAt?: Date;
  /** Why the latest attempt could not cordon the Node or list its pods. */
  readonly failure?: string;
  readonly endedAt?: Date;
}

/** When the first and the latest call to reset or shut down a machine were made, including calls that failed. */
export interface ResetAttempts {
  readonly firstAt: Date;
  readonly lastAt: Date;
}
