/** What a cluster waits for, as data. `status/causes` has each cause's text and remedy. The names are part of the API. */
import type { Refusal as QuorumRefusal } from '../../quorum/check-membership-change';
import type { MachineQuota } from '../../quota/machine-quotas';
import type { MachineRequestView, MachineView } from './cluster-snapshot';
import type { ConditionDraft } from '../../shared/condition';
import type { Hold } from '../../shared/hold';
import type { FailedRelease, Failure } from './failed-changes';
import type { InstallFailure } from '../../link/install-failure';
import type { RepairAction } from '../../machines/repair';
import type { ConditionReason } from '../../shared/condition-names';
import type { ReplacementRefusal } from './refusal';
import type { NodeDrain } from './stored/machine-removal';
import type { ConfigRejection } from './stored/machine-config';
import type { SentUpgrade, ComponentFailure } from './stored/machine-upgrade';
import type { UpgradeHold, BlockedDrain } from './stored/rollout';
import type { ReadFailure } from './stored/backups';

export type Wait = {
  /** The cluster, a machine, or another subject. It must be safe to show to the tenant. */
  readonly on: string;
  /** When the wait began. Without it, the wait never counts as stuck. */
  readonly since?: Date | undefined;
} & (
  | SupplyWait
  | RemovalWait
  | EtcdWait
  | RestoreWait
  | ConfigWait
  | RotationWait
  | AddonWait
  | UpgradeWait
  | RenewalWait
  | HaltWait
  | MachineWait
  | RepairWait
  | ConditionWait
);

export type WaitCause = Wait['cause'];

export type WaitOf<Cause extends WaitCause> = Wait & { readonly cause: Cause };

/** A wait in words. The operators' fields are present only if they differ. */
export interface DescribedWait {
  readonly on: string;
  readonly cause: WaitCause;
  readonly message: string;
  readonly operatorSubject?: string;
  readonly operatorMessage?: string;
}

export type SupplyWait = Readonly<
  | {
      cause:
        | 'MachineNotRegistered'
        | 'MachineInUse'
        | 'MachineSourceMissing'
        | 'InstallerImage'
        | 'MemberListPending';
    }
  | { cause: 'TooFewMachines'; found: number; wanted: number }
  | { cause: 'QuotaFull'; quota: MachineQuota }
  | { cause: 'ImageFactory'; error: string }
  | {
      cause:
        | 'Provisioning'
        | 'ProvisioningFailed'
        | 'Deprovisioning'
        | 'ProviderOffline'
        | 'DeletionDecision';
      request: MachineRequestView;
    }
>;

export type RemovalWait = Readonly<
  | {
      cause:
        | 'ReturningToService'
        | 'ChangeBeforeRemoval'
        | 'ChecksInUse'
        | 'StandIn'
        | 'ListingVolumes'
        | 'LocalVolumes'
        | 'ResetUnreachable'
        | 'ResetNotConfirmed'
        | 'ShuttingDown';
    }
  | { cause: 'Draining'; drain: NodeDrain }
  | { cause: 'DrainFailing' | 'DisruptionBudget' | 'RebootBlocked'; machine: MachineView; drain: NodeDrain }
  | {
      cause: 'KubernetesApi' | 'HealthCheck' | 'DataDisk' | 'VolumeFailed' | 'VolumesUnknown';
      machine: MachineView;
    }
  | { cause: 'DataDiskQueue'; first: string; isRebooting: boolean }
  | { cause: 'MachineNeeded'; why: string }
  | { cause: 'NewPool'; pools: readonly string[]; hasSurge: boolean }
  | { cause: 'NewWorkers'; count: number; areOutdated: boolean; hasSurge: boolean }
  | { cause: 'NotWiped'; request: MachineRequestView }
  | { cause: 'NodeCleanup'; action: string; error: string }
>;

export type EtcdWait = Readonly<
  | {
      cause:
        | 'BootstrapAwaitsBoot'
        | 'BootstrapAwaitsWipe'
        | 'BootstrapAwaitsRemoval'
        | 'BootstrapMachineMissing';
    }
  | {
      cause:
        | 'LeavingEtcd'
        | 'LeaveQueued'
        | 'LeaveUnreachable'
        | 'NoEtcdPeer'
        | 'SuccessorMissing'
        | 'SuccessorJoining';
    }
  | { cause: 'JoinQueued' | 'ReleaseTrial' | 'OrphanInDoubt'; other: string }
  | {
      cause: 'QuorumRule';
      change: 'join' | 'leave etcd' | 'scale down' | 'remove the orphaned member';
      refusal: QuorumRefusal;
    }
  | { cause: 'QuorumAtRisk'; machine: MachineView }
  | { cause: 'SuccessorNotReady'; successors: readonly { readonly name: string; readonly why: string }[] }
  | { cause: 'PossibleJoiners'; joiners: readonly string[] }
  | { cause: 'OrphanedMember'; limitMs: number }
  | { cause: 'MemberRemoval' | 'Defragmenting'; memberId: string }
  | { cause: 'ProbingEtcd' | 'EtcdFull' }
  | { cause: 'EtcdTooLarge'; usedBytes: number; quotaBytes: number }
  | { cause: 'ControlPlaneUnhealthy'; work: string; why: string }
>;

export type RestoreWait = Readonly<
  | { cause: 'Backup' | 'BackupFailing'; before: string }
  | { cause: 'BackupAwaitsEtcd' | 'BackupRunning' | 'BackupStore' }
  | { cause: 'Fencing' | 'RestoreWipe' | 'RestoreRunning' | 'ProtectedFromRestore' | 'RestoreWipesVolumes' }
  | { cause: 'RestoreCheck' | 'RestoreAwaitsRelease' }
  | { cause: 'RestoreCannotRead'; failure: ReadFailure }
  | { cause: 'RestoreCleanup'; stale: 'bootstrap tokens' | 'client CAs' }
  | { cause: 'RestoreAwaitsCa'; lacking: string }
  | { cause: 'Restore'; voters: number; lost: number; quorum: number; since: Date }
  | { cause: 'MoveAwaitsHealth' | 'LostSiteShutdown' | 'LostMachineServes' }
  | { cause: 'MaintenanceWindow'; work: 'upgrade' | 'config' | 'move'; opensAt: Date }
>;

export type ConfigWait = Readonly<
  | { cause: 'ImageUnknown' | 'ReplacingImage' | 'ConfigQueued' | 'ConfigRetry' | 'BootIdUnknown' }
  | { cause: 'ImageReplacementFailed'; error: string }
  | { cause: 'NotInstallable' | 'VerifyingConfig'; why: string }
  | { cause: 'MachineLocked'; skipped: 'config' | 'Talos' | 'Kubernetes' }
  | { cause: 'ConfigAwaitsApiServer' | 'ConfigRolloutHalted'; other: string }
  | { cause: 'ConfigRejected'; machine: MachineView; rejection: ConfigRejection }
  | { cause: 'PatchesReverted'; setId: string; why: string; wasRejected: boolean }
>;

export type RotationWait = Readonly<
  | {
      cause: 'CertificateChain' | 'TokenCache' | 'RotationAwaitsRestore' | 'RotationAwaitsMove';
    }
  | { cause: 'RotationAwaitsMachines' | 'RotationAwaitsKept'; hostnames: readonly string[] }
  | { cause: 'RotationGrace'; until: Date }
  | { cause: 'KeyPublication' | 'TokenRenewal'; until: Date }
  | { cause: 'RotationAwaitsAgents'; why: string }
  | { cause: 'WorkloadRestart'; error: string | undefined; rolling: readonly string[] | undefined }
  | { cause: 'NodeCredentials' | 'ExtensionCas'; error: string }
  | { cause: 'WorkerRemoval'; machine: MachineView; why: string }
>;

export type AddonWait = Readonly<
  | { cause: 'ManifestFailed' | 'BootstrapManifests' | 'PoolNodes'; error: string }
  | { cause: 'AutoscalerNotRunning' | 'ProviderId' }
  | { cause: 'ServingCertificate'; why: string }
  | { cause: 'Konnectivity' | 'WorkloadNetwork' | 'AgentRestart'; condition: ConditionDraft }
>;

export type UpgradeWait = Readonly<
  | { cause: 'UpgradeAwaitsRestore' | 'UpgradeAwaitsResize' | 'VersionUnknown' | 'UpgradeAwaitsImage' }
  | { cause: 'UpgradingTalos'; machine: MachineView; upgrade: SentUpgrade }
  | { cause: 'RollingBackTalos' | 'ReplacingForRelease'; to: string }
  | { cause: 'UpgradeWithdrawn'; version: string }
  | { cause: 'UpgradingComponents'; machine: MachineView; why: string }
  | { cause: 'UpgradeByReplacement'; target: string; hasRoom: boolean; isRenewal?: true }
  | { cause: 'PoolQueue'; work: string; pool: string }
  | { cause: 'InterruptionUnsafe' | 'BackupRequired'; work: string; refusal: QuorumRefusal }
  | { cause: 'TalosFirst'; isHalted: boolean }
  | { cause: 'ComponentBlocked'; work: string; why: string }
  | { cause: 'OlderApiServer'; other: string }
  | { cause: 'ImagesMissing'; error: string }
  | { cause: 'MinorSkipped'; product: string; from: string; to: string }
  | { cause: 'NewerImageInstalled'; version: string }
  | { cause: 'HealthCheckNotPassed'; result: string }
  | { cause: 'UpgradesHeld'; hold: UpgradeHold }
  | {
      cause: 'UpgradesDeferred' | 'MaintenanceBlocked';
      block: BlockedDrain;
      machine: MachineView;
      retryAt: Date;
    }
>;

/** `platform` is a freeze, or the hold after a platform restore. */
export type RenewalHold = 'platform' | 'pause' | 'rollout' | 'lock' | 'window';

export type RenewalWait = Readonly<
  | { cause: 'AwaitsRenewal'; hostnames: readonly string[] }
  | { cause: 'RenewalUnsafe' }
  | { cause: 'RenewalHeld'; machine: MachineView; hold: RenewalHold; expiry: string }
  | { cause: 'RenewalOverdue'; machine: MachineView; expiry: string }
>;

export type HaltWait = Readonly<
  | { cause: 'Resume'; pause: Hold }
  | { cause: 'ResumeUpgrade'; condition: ConditionDraft }
  | {
      cause: 'TalosUpgradeFailed';
      machine: MachineView;
      upgrade: SentUpgrade;
      failure: NonNullable<SentUpgrade['failure']>;
    }
  | { cause: 'ComponentFailed'; machine: MachineView; failure: ComponentFailure }
  | { cause: 'ReleaseFailed'; failure: FailedRelease }
  | { cause: 'ResizeHalted'; failure: Failure }
  | { cause: 'SuccessorFailed'; why: string }
  | { cause: 'Kept' }
  | { cause: 'NewMachine'; machine: MachineView; target: string; obstacle: string }
>;

/** A halt that shows as the reason of a condition, and has no stuck object. */
export type ConditionWait = Readonly<{
  cause: 'Aborted' | 'DroppedApisInUse' | 'Locked' | 'ManifestRefused' | 'VersionAhead' | 'Withdrawn';
  condition: ConditionDraft;
}>;

export type NetworkFault =
  | 'LinkServiceDown'
  | 'TunnelDown'
  | 'TunnelJoining'
  | 'TalosApiUnreachable'
  | 'KubeletNotRegistered';

export type MachineWait = Readonly<
  | {
      cause:
        | 'NotProbed'
        | 'UnknownCa'
        | 'MachineUnreachable'
        | 'Installing'
        | 'MachineNotReady'
        | 'InstallInterrupted'
        | 'BootLoaderMissing'
        | NetworkFault;
      machine: MachineView;
    }
  | { cause: 'InstallFailed'; machine: MachineView; failure: InstallFailure }
  | { cause: 'NodeMissing' | 'DiscoveryUnreachable' | 'Overloaded' }
>;

/** What is wrong with an unhealthy machine. */
export interface Problem {
  readonly machine: MachineView;
  readonly reason: ConditionReason;
  readonly message: string;
}

export type RepairWait = Readonly<
  | { cause: 'MachineUnhealthy'; problem: Problem; willBeReplaced: boolean }
  | { cause: 'Repairing'; problem: Problem; action: RepairAction }
  | { cause: 'TalosApiHung' | 'ReplacementQueued'; problem: Problem }
  | { cause: 'ReplacementRefused'; problem: Problem; refusal: ReplacementRefusal; why: string }
  | { cause: 'PredecessorReboot' }
  | { cause: 'RequestedRepair'; action: RepairAction }
  | { cause: 'RequestAwaitsProbes'; work: string; why: string }
>;
