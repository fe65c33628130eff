/** The parts of `ClusterView` that are no plain columns, by feature. Their keys are required, so a builder that forgets one does not compile. */
import type { ClusterSpec } from '../../clusters/cluster-spec';
import type { VersionPart } from '../../versions/resolve-versions';
import type { MoveView } from './move-view';
import type { Hold } from '../../shared/hold';
import type { Alarm } from './alarm';
import type { CaRotationView } from './stored/secrets';
import type { BlockedDrain } from './stored/rollout';
import type { StrayMember } from './stored/etcd';
import type { BackupView } from './stored/backups';

export interface ClusterIdentityView {
  readonly id: string;
  readonly name: string;
  readonly managed: boolean;
  /** No tenant has claimed it yet. Once it is Ready, its pool replaces it instead of repairing or changing it. */
  readonly standby: true | undefined;
  readonly generation: number;
  readonly spec: ClusterSpec;
}

export interface ClusterNetworkView {
  readonly konnectivity: boolean;
  /** Since when a restart of konnectivity's agents has been waiting or running. */
  readonly agentsOutdatedSince: Date | undefined;
  readonly needsGatewayPort: true | undefined;
}

export interface ClusterSecretsView {
  readonly hasSecrets: boolean;
  /** The journal cannot be written, and lacks the cluster's newest secrets or would lack those of its CA rotation. */
  readonly unrecorded: 'secrets' | 'rotation' | undefined;
  readonly caRotation: CaRotationView | undefined;
  /** The number of CA rotations that have reached their last phase. */
  readonly rotations: number;
  /** From its first CA rotation on, its API servers serve a certificate chain that two CAs accept. */
  readonly mayServeChain: boolean;
}

export interface ClusterHoldsView {
  /** An operator froze the whole installation. */
  readonly freeze: Hold | undefined;
}

export interface ClusterRolloutView {
  /** The user accepted upgrading a one-machine control plane without a verified backup. */
  readonly unprotectedUpgrade: boolean;
  /** The Talos version that new machines get instead of the template's, while no member works with that one. */
  readonly workingRelease: string | undefined;
  /** The template's Talos release has been withdrawn. It is read only while a machine may lack that release. */
  readonly isTalosWithdrawn: true | undefined;
  readonly maintenance: MaintenanceView | undefined;
  readonly move: MoveView | undefined;
}

/** Whose work the pending upgrades and config changes are. Only the platform's waits for the maintenance window. */
export interface MaintenanceView {
  /** How often someone has asked for machines to be upgraded or reconfigured at once. */
  readonly requested: number;
  /** When someone last asked for that. */
  readonly requestedAt?: Date;
  /** The value of `requested` when such work last ended. */
  readonly settled: number;
  /** The requested work includes a config change that the platform had pending. */
  readonly carried?: { readonly hasTenantChange: boolean };
  /** The requested work includes a tenant's change of the spec, whatever was requested after it. */
  readonly hasTenantChange?: true;
  /** When the latest patch upgrade began. */
  readonly patchedAt?: Date;
  /** When the platform last began an upgrade that keeps to the window. */
  readonly upgradedAt?: Date;
  /** When a sync last asked for another Talos version or image. */
  readonly talosChosenAt?: Date;
  /** The versions in the spec that the platform chose. */
  readonly platformVersions?: readonly VersionPart[];
  /** The latest Talos target that all machines were seen to run. */
  readonly reachedTalos?: string;
  /** The newest Talos version with which a control-plane machine worked when one was last seen working. */
  readonly provenTalos?: string;
  /** When someone last started the platform's waiting work. */
  readonly startedAt?: Date;
  /** When an operator last let the platform's blocked work ignore disruption budgets. */
  readonly budgetsOverriddenAt?: Date;
  readonly blockedDrain?: BlockedDrain;
}

export interface ClusterHealthView {
  /** The create operation succeeded, so later problems make the cluster Degraded. */
  readonly wasReady: boolean;
  /** Since when the cluster has been available without a break; undefined if it is unavailable or its state is unknown. */
  readonly availableSince: Date | undefined;
  /** The alarm that webhooks were last sent, until the cluster recovers. */
  readonly alarm: Alarm | undefined;
  /** Webhooks were told that workers are lost, and not yet that they are back. */
  readonly hasLostWorkers: true | undefined;
}

export interface ClusterEtcdView {
  readonly strays: readonly StrayMember[];
}

export interface ClusterBackupsView {
  /** The cluster's backup status. Undefined until the first attempt, because the installation may have no backup store. */
  readonly backup: BackupView | undefined;
}

export interface ClusterNodesView {
  /** The control-plane machines register no Nodes. */
  readonly hiddenNodes: boolean;
}
