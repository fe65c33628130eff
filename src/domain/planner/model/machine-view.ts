/** The parts of `MachineView` that are no plain columns, by feature. Their keys are required, so a builder that forgets one does not compile. */
import type { Departure } from '../../machines/departure';
import type { InstallFailure } from '../../link/install-failure';
import type { InstallationState, Rejoin } from '../../machines/installation';
import type { MachineFacts } from '../../machines/machine-facts';
import type { Presence } from '../../machines/machine-presence';
import type { RepairRequest } from '../../machines/repair';
import type { Hold } from '../../shared/hold';
import type { MachineKubernetes } from './stored/machine-upgrade';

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
  /** The latest failure in its kernel log. A tenant must not see the message if the platform runs the machine. */
  readonly installFailure: InstallFailure | undefined;
  /** Undefined unless its provider can make it join again. */
  readonly rejoin: Rejoin | undefined;
}

export interface MachineConfigView {
  /** A hash of the inputs of the config that the machine should have. */
  readonly desiredConfigHash: string;
  /** After a rollback, a rejection, a call for a reboot or a crash with new patches, the hash of the desired config with the last good patches. */
  readonly goodConfigHash: string | undefined;
  /** The desired config only starts or stops the autoscaler, or completes a new machine's with its serving chain. */
  readonly needsNoWindow: true | undefined;
  /** The desired config still has a trustd token or discovery identity that a rotation is replacing. */
  readonly keepsRetiring: true | undefined;
  /** It keeps its registered Node, or its lack of konnectivity, until its cluster's conversion replaces it. */
  readonly awaitsConversion: true | undefined;
  /** The desired config renames a flag with which the controller manager exits on Talos 1.14. */
  readonly renamesNodeMask: true | undefined;
  /**
   * Set on a control-plane machine while the template has patches that are not verified. A new machine's are `deferred`
   * until the machine that it replaces has left, unless they are `needed` for its boot. Any other's are `due`.
   */
  readonly newPatches: 'deferred' | 'needed' | 'due' | undefined;
  /** It joins or has joined with the cluster's last working release, instead of the template's. */
  readonly hasWorkingRelease: true | undefined;
}

export interface MachineUpgradeView {
  readonly kubernetes: MachineKubernetes;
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
  /** An open circuit breaker pauses this machine's remediation. */
  readonly remediationPaused: true | undefined;
}

export interface MachineRemovalView {
  /** The state of a worker's removal. A control-plane machine has `removal` instead, and is always in service here. */
  readonly departure: Departure;
}
