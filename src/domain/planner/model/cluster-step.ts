/** The steps that a reconcile can run on a cluster. Each is idempotent and planned from observation, so a crash is safe. */
import type { KeyMilestone } from './stored/secrets';
import type { RotationScope } from '../../machine-config/secrets/secrets-bundle';
import type { Renewals } from '../../rotation/credential-record';
import type { MoveState } from './move-view';
import type { KubernetesComponent } from '../../kubernetes/components';
import type { Departure, Transition } from '../../machines/departure';
import type { Repair } from '../../machines/repair';
import type { Predecessors } from '../../quota/machine-quotas';
import type { MachineShape } from '../../sizes/size-tiers';
import type { Conversion } from './stored/nodes';
import type { UnregisteredSchematic } from '../../schematic/schematic';
import type { Step } from './plan';
import type { ReplacementRefusal } from './refusal';
import type { TaintTimes, WantedNodes } from './autoscaling-view';
import { STEP_RULES, type ClusterStepType } from './step-rules';
import type { FailedChanges } from './failed-changes';
import type { BlockedDrain } from './stored/rollout';
import type { EtcdUpkeep } from './stored/etcd';
import type { ComponentFailure, TalosRollback } from './stored/machine-upgrade';
import type { ConfigRejection } from './stored/machine-config';
import type { StandInTerms } from '../../clusters/turnover';

/** Only a step that has an entry in `STEP_RULES` compiles. */
type Of<T extends ClusterStepType, Fields = unknown> = Step & { readonly type: T } & Fields;

export interface WithoutBackup {
  /** Why the step goes ahead without the backup that normally precedes it. It is reported in an event. */
  readonly skippedBackup?: string;
}

interface WithoutDrain {
  /** Why the machine is removed although it was not drained. It is reported in an event. */
  readonly skippedDrain?: string;
}

interface Departing {
  /** The step changes the state of a worker's departure, and has no effect unless that is recorded first. */
  readonly transition?: Transition;
}

export interface Wiping {
  /** The step wipes or gives up this machine, so an event first names its local volumes. */
  readonly wipes?: { readonly machineId: string; readonly viaMachineId?: string };
}

interface Checked {
  /** When the planner found the step safe. A power cycle expires from then, however late the step runs. */
  readonly checkedAt: Date;
}

export interface FailureRecord {
  readonly failedChanges: FailedChanges;
  /** The reason of the event, which has the step's `because` as its message. */
  readonly event?: 'RolledBack' | 'ResizeHalted' | 'SuccessorFailed' | 'ReplacingMember';
  /** The requests of the old machines. They are taken back if they are leaving, and their upgrade by replacement ends. */
  readonly keptRequestIds?: readonly string[];
}

export type ClusterStep =
  | Of<'CreateSecrets'>
  | Of<'AssignGatewayPort'>
  | Of<'RegisterSchematic', Pick<UnregisteredSchematic, 'key' | 'text'>>
  | Of<'CreateRequestSet', { readonly setId: string }>
  | Of<
      'ResizeRequestSet',
      {
        readonly setId: string;
        readonly requestSetId: string;
        readonly replicas: number;
        /** The size and settings for the set's new machine requests. Existing requests keep theirs. */
        readonly shape: MachineShape;
      }
    >
  | Of<
      'AdvanceMove',
      {
        readonly state: MoveState;
        /** For operators only. */
        readonly message?: string;
        readonly isTenantCause?: true;
        /**
         * Where new control-plane machines come from: the move's provider, one that supplied the cluster before, or the
         * successor that the declaration of a lost site now names.
         */
        readonly placeWith?: 'target' | 'former' | 'successor';
        /** The conversion that begins with this state. */
        readonly conversion?: Conversion;
      }
    >
  /** Removes the record of a conversion. If it is complete, the cluster keeps hidden nodes and konnectivity. */
  | Of<'EndConversion', { readonly isComplete: boolean }>
  /** Leaves machines of a lost site behind, and places the control plane with that site's successor. */
  | Of<
      'AbandonMachines',
      {
        readonly requestIds: readonly string[];
        /** The hostnames of those that could not be shut down. */
        readonly leftRunning: readonly string[];
        /** The cluster's etcd is being discarded, so the whole control plane goes to the site's successor. */
        readonly isRecovery: boolean;
      }
    >
  /** Stops a machine of a lost site, or a failed one that `isKept`, and leaves its disk as it is. */
  | Of<'ShutDownMachine', { readonly machineId: string; readonly isKept?: true }>
  /** Stops the time limits of a move for a hold, or starts them again. */
  | Of<'TimeMove', { readonly isHeld: boolean }>
  /** Replaces a request that has no usable machine by one to the provider that now supplies the set. */
  | Of<'ReissueRequest', { readonly requestId: string; readonly setId: string; readonly alive: number }>
  /** Creates machine requests until the set has the given number of active ones, as far as the quotas allow. */
  | Of<
      'CreateRequests',
      {
        readonly setId: string;
        readonly requestSetId: string;
        readonly alive: number;
        readonly surge: Predecessors;
        /** The machine only spares a reboot, so it gets none of the room that a provider keeps for repairs. */
        readonly isOptional?: true;
      }
    >
  | Of<'AllocateMachine', { readonly machineId: string; readonly setId: string; readonly hostname: string }>
  | Of<
      'ApplyConfig',
      {
        readonly machineId: string;
        /** How the config is applied. `reboot` is only for a machine that is not serving; others use `RebootIntoConfig`. */
        readonly mode: 'maintenance' | 'live' | 'reboot';
        /** The machine must be verified healthy with the new config before the rollout continues. */
        readonly verify?: true;
      }
    >
  /** `curedNothing`: the change was a rollback, and the machine is still unhealthy. `keepsPrevious`: other members follow. */
  | Of<
      'EndConfigChange',
      { readonly machineId: string; readonly curedNothing?: true; readonly keepsPrevious?: true }
    >
  | Of<'ForgetPreviousConfig', { readonly machineId: string }>
  /** Restarts the container that holds a component's lease, for the `count`th time for the changed machine. */
  | Of<
      'MoveLease',
      {
        readonly machineId: string;
        readonly forMachineId: string;
        readonly component: string;
        readonly containerId: string;
        readonly process: string;
        readonly count: number;
      }
    >
  /** Restores a machine's previous config. `component` is the Kubernetes component whose log may show the cause. */
  | Of<
      'RollBackConfig',
      { readonly machineId: string; readonly component?: string; readonly timedOut?: true }
    >
  /** Reverts a machine set to its last good patches. With `machines`, that is only for its new ones, or no longer for any. */
  | Of<
      'RevertPatches',
      { readonly setId: string; readonly rejectedAtOnce?: true; readonly machines?: 'new' | 'none' } & Pick<
        ConfigRejection,
        'haltedOn' | 'wantedTalos'
      >
    >
  /** Records that a machine failed to install Talos and is back in maintenance mode, for the `count`th time. */
  | Of<'RecordFailedInstall', { readonly machineId: string; readonly count: number; readonly cause?: string }>
  | Of<'RejoinMachine', { readonly requestId: string }>
  /** Upgrades a machine that booted from a disk image, before its first config. Versions have no `v` prefix. */
  | Of<
      'ReplaceImage',
      { readonly machineId: string; readonly schematicId: string; readonly from: string; readonly to: string }
    >
  | Of<'PinBootstrap', { readonly machineId: string; readonly insteadOf: string | null }>
  | Of<'Bootstrap', { readonly machineId: string }>
  /** Bootstraps etcd from a backup. */
  | Of<'Recover', { readonly machineId: string }>
  | Of<'RecordBootstrapped'>
  /** `goal` names the minor version that the backup precedes. */
  | Of<
      'AskForBackup',
      {
        readonly occasion: 'upgrade' | 'minor-upgrade' | 'deletion' | 'request' | 'restore';
        readonly goal?: string;
        /** This machine has all of etcd's data, so it may be backed up although it has no leader. */
        readonly survivorId?: string;
      }
    >
  /** Verifies the whole backup that a restore is to use, and records the result. */
  | Of<'CheckRestoreBackup'>
  /** Starts a restore, and clears the recorded state of the etcd that it replaces. */
  | Of<
      'BeginRestore',
      {
        /** The requests of leaving machines that the restore needs, and takes back. */
        readonly keptRequestIds: readonly string[];
        /** The backup that undoes the restore. */
        readonly undoBackupId?: string;
      }
    >
  | Of<
      'EndRestore',
      {
        readonly viaMachineId: string;
        readonly staleNodes: readonly string[];
        /** What still lacked the current CA when the wait for it ended. */
        readonly lacksCa?: string;
      }
    >
  /** Ends a restore that restored nothing, because the new machines joined the previous etcd or the restored one `isLost`. */
  | Of<'AbandonRestore', { readonly isLost?: true }>
  /** Ends a platform operator's restore that has wiped nothing yet. It changes only records, so no hold stops it. */
  | Of<'WithdrawRestore'>
  /** Returns a restore that has wiped nothing to its start, so that it takes a new safety backup. */
  | Of<'PostponeRestore'>
  /** Ends a person's restore that could not begin in time. */
  | Of<'FailRestore'>
  /** Starts a CA rotation and records its number of phases and what it replaces. */
  | Of<'BeginCaRotation', { readonly scope: RotationScope }>
  /** Lets the control plane drop the old trustd token and discovery identity. */
  | Of<'RecordWorkersSwitched'>
  /** Starts one of the waits of a new signing key. */
  | Of<'RecordKeyMilestone', { readonly milestone: KeyMilestone }>
  | Of<'RecordLeavingRecipients', { readonly hostnames: readonly string[] }>
  /** Deletes other bootstrap tokens and kubelets' open certificate requests, and blocks or allows renewals. */
  | Of<'SyncNodeCredentials', { readonly viaMachineId: string; readonly renewals: Renewals }>
  /** Removes replaced CAs from the ConfigMap that the scheduler and aggregated API servers trust. */
  | Of<'DropReplacedCas', { readonly viaMachineId: string }>
  /** Advances a CA rotation to its next phase, although the `chainless` machines will refuse pods with the old CA. */
  | Of<'TurnAuthorities', { readonly chainless?: readonly string[] }>
  /** Restarts the workloads in kube-system during a CA rotation, so that their pods load the new CA. */
  | Of<'RestartSystemWorkloads', { readonly viaMachineId: string }>
  | Of<'EndCaRotation'>
  | Of<'RequestDeprovision', { readonly requestId: string; readonly approvedAt?: Date } & Departing>
  /** Starts removing a control-plane machine that the template listed by ID. */
  | Of<'MarkRemoval', { readonly machineId: string }>
  /** Gives up a new control-plane machine that has failed, keeps the old ones, and records the evidence. */
  | Of<'GiveUpSuccessor', { readonly requestId: string } & FailureRecord>
  /** Records or clears the evidence of a failed change, and gives up no machine. */
  | Of<'RecordFailedChanges', FailureRecord>
  /** Records the etcd members that currently belong to no machine. */
  | Of<'MarkStrays', { readonly memberIds: readonly string[] }>
  | Of<
      'LeaveEtcd',
      {
        readonly machineId: string;
        readonly memberId: string;
        readonly forfeitLeadership: boolean;
      } & WithoutDrain
    >
  /** Removes an etcd member that cannot leave by itself, through another member. */
  | Of<'RemoveMember', { readonly memberId: string; readonly viaMachineId: string } & WithoutDrain>
  | Of<
      'RecordLeft',
      {
        readonly machineId: string;
        /** The same step decides whether the machine keeps its disks for claimed local volumes. */
        readonly listsVolumes?: { readonly viaMachineId?: string };
      }
    >
  | Of<'BeginEtcdUpkeep', { readonly cause: EtcdUpkeep['cause'] }>
  /** Makes an etcd learner a voter, as Talos would some time later. */
  | Of<'PromoteLearner', { readonly viaMachineId: string; readonly memberId: string }>
  /** Discards etcd's history before the current revision. */
  | Of<'CompactEtcd', { readonly machineId: string } & WithoutBackup>
  | Of<'DefragmentEtcd', { readonly machineId: string; readonly memberId: string }>
  /** Clears etcd's NOSPACE alarm and ends the etcd maintenance round. */
  | Of<'DisarmEtcdAlarm', { readonly machineId: string }>
  | Of<'EndEtcdUpkeep', { readonly outcome: NonNullable<EtcdUpkeep['outcome']> }>
  | Of<'CheckPower', { readonly requestId: string }>
  /** Probes with a long deadline. */
  | Of<'ProbeMachine', { readonly machineId: string }>
  | Of<'RepairMachine', { readonly machineId: string } & Omit<Repair, 'at'> & Checked & WithoutBackup>
  /** Lets agents take a power cycle for a few more seconds, because it is still needed and safe. */
  | Of<'RenewPowerCycle', { readonly requestId: string } & Checked>
  /** Cancels a power cycle that no agent has taken. It then does not count as tried. */
  | Of<'WithdrawPowerCycle', { readonly machineId: string }>
  /** Ends an operator's request for a repair or a defragmentation, and its operation. */
  | Of<
      'EndRequest',
      {
        readonly kind: 'repair' | 'defragment';
        readonly outcome: 'Succeeded' | 'Refused' | 'Failed';
        /** The ID of the machine's mark. Absent for a defragmentation. */
        readonly markedId?: string;
      }
    >
  /** Cancels a cluster's automatic rebuild, because the lost machine returned before it was destroyed. */
  | Of<'CancelRebuild'>
  /** Marks an unhealthy machine for removal and requests a replacement, in one transaction. */
  | Of<
      'Remediate',
      {
        readonly machineId: string;
        readonly requestId: string;
        readonly setId: string;
        readonly reason: string;
        readonly attempt: number;
        readonly arithmetic: Readonly<Record<string, unknown>>;
        /** The backup to restore on the replacement machine. Set only if the old machine was the only etcd member. */
        readonly restoreFrom?: { readonly id: string; readonly takenAt: Date };
        /** A user requested the cluster's rebuild, so it continues even if the old machine returns. */
        readonly isRequested?: true;
        readonly keepsDataDisk?: true;
        /** The state in which a worker's removal begins. It is stored together with the request for its successor. */
        readonly departure?: Departure;
        readonly standIns?: StandInTerms;
      } & Wiping
    >
  /** Gives up the lost one of two voters, and restores the backup that the other has made since. */
  | Of<
      'RebuildFromSurvivor',
      { readonly requestId: string; readonly restoreFrom: { readonly id: string; readonly takenAt: Date } }
    >
  /** Requests the restore that moves an only member's data to the machine that waits to replace it. */
  | Of<'RebuildOnSuccessor', { readonly restoreFrom: { readonly id: string; readonly takenAt: Date } }>
  /** Rejects a user's request to replace a machine, and fails its operation. */
  | Of<
      'RefuseReplacement',
      {
        readonly markedId: string;
        readonly reason: ReplacementRefusal;
      }
    >
  | Of<'EndRemediation', { readonly remediationId: string; readonly outcome: RemediationOutcome }>
  | Of<
      'DrainNode',
      { readonly machineId: string; readonly viaMachineId: string; readonly awaitsVolumes?: true } & Departing
    >
  | Of<'GiveUpDrain', { readonly machineId: string }>
  /** Records that disruption budgets block the platform's work, which then waits. `isRepeat` means that it was reported. */
  | Of<'DeferDrain', Omit<BlockedDrain, 'at'> & { readonly isRepeat: boolean }>
  | Of<'EndBlockedDrain'>
  | Of<'UncordonNode', { readonly machineId: string; readonly viaMachineId: string }>
  /** Restarts the kubelet so that it registers its missing Node again. */
  | Of<'RestartKubelet', { readonly machineId: string; readonly viaMachineId: string }>
  /** Deletes a removed machine's Kubernetes Node and discovery record. */
  | Of<'RemoveTraces', { readonly machineId: string; readonly viaMachineId?: string }>
  /** Tries a refused deletion or uncordon of the target Node again. */
  | Of<'CleanUpNode', { readonly viaMachineId: string }>
  /** Records which of a pool's workers hold claimed local volumes. */
  | Of<'ListClaims', { readonly setId: string; readonly viaMachineId: string }>
  | Of<'RecordDeparture', Required<Departing>>
  | Of<'WithdrawRemoval', Required<Departing>>
  /** Uncordons a worker whose removal was withdrawn. */
  | Of<
      'ReturnToService',
      { readonly machineId: string; readonly viaMachineId: string; readonly afterwards: Transition }
    >
  | Of<'ResetMachine', { readonly machineId: string } & WithoutDrain & Wiping & Departing>
  | Of<
      'UpgradeTalos',
      {
        readonly machineId: string;
        /** The current and the target Talos version, without the `v` prefix. A managed machine is never downgraded. */
        readonly from: string;
        readonly to: string;
        /** The Image Factory schematic to upgrade to. If absent, the machine keeps its current one. */
        readonly schematicId?: string;
        readonly bootId: string;
        readonly forfeitLeadership: boolean;
      }
    >
  /** Makes the other boot slot the default, and reboots. */
  | Of<
      'RollBackTalos',
      WithoutBackup &
        Pick<TalosRollback, 'version' | 'schematicId' | 'to' | 'bootId'> & {
          readonly machineId: string;
          readonly forfeitLeadership: boolean;
        }
    >
  /** Reboots a machine that has stayed up after that call, whichever slot is the default. */
  | Of<'RebootAfterRollback', { readonly machineId: string }>
  | Of<
      'EndTalosRollback',
      { readonly machineId: string; readonly outcome: NonNullable<TalosRollback['outcome']> }
    >
  /** Lets a new machine with the Talos version `to` replace the only control-plane machine. */
  | Of<
      'BeginUpgradeReplacement',
      { readonly machineId: string; readonly from: string; readonly to: string; readonly isRenewal?: true }
    >
  /** Keeps that machine after all. Its upgrade is then planned again, or done with a reboot. */
  | Of<
      'EndUpgradeReplacement',
      {
        readonly machineId: string;
        readonly to: string;
        readonly outcome: 'withdrawn' | 'in-place';
        readonly isRenewal?: true;
      }
    >
  | Of<
      'RebootIntoConfig',
      {
        readonly machineId: string;
        readonly version: string;
        readonly bootId: string;
        readonly forfeitLeadership: boolean;
      }
    >
  | Of<
      'RebootForRenewal',
      {
        readonly machineId: string;
        readonly version: string;
        readonly bootId: string;
        readonly forfeitLeadership: boolean;
      }
    >
  /** Records the outcome of a Talos upgrade or another reboot. `failure` is null on success. */
  | Of<
      'EndUpgrade',
      { readonly machineId: string; readonly failure: 'RolledBack' | 'UpgradeTimedOut' | null }
    >
  /** Starts the template's health check Jobs, or reads their status. */
  | Of<
      'RunHealthChecks',
      { readonly round: string; readonly names: readonly string[]; readonly viaMachineId: string }
    >
  /** Pulls the images of the target Kubernetes version without restarting anything. */
  | Of<'PullImages', { readonly machineId: string; readonly version: string }>
  | Of<
      'UpgradeComponent',
      {
        readonly machineId: string;
        readonly component: KubernetesComponent;
        /** The other components that the same config upgrades. */
        readonly others?: readonly KubernetesComponent[];
        /**
         * The Kubernetes component's current version, without the `v` prefix. On a managed cluster it is never
         * downgraded.
         */
        readonly from: string;
        readonly to: string;
        readonly replaces?: string;
      }
    >
  /** Upgrades kube-proxy in the machine config only. `SyncBootstrapManifests` updates its DaemonSet. */
  | Of<'UpgradeKubeProxy', { readonly machineId: string; readonly version: string }>
  /** Records the outcome of a Kubernetes component's upgrade. `failure` is null on success. */
  | Of<'EndComponent', { readonly machineId: string; readonly failure: ComponentFailure | null }>
  | Of<
      'OpenGate',
      { readonly requestId: string; readonly reason: GateReason } & WithoutDrain & Wiping & Departing
    >
  /** Deletes a machine request's record. With `forced`, it does not wait for the provider to destroy the machine. */
  | Of<'ForgetRequest', { readonly requestId: string; readonly forced: boolean }>
  | Of<'ReleaseMachine', { readonly machineId: string } & WithoutDrain & Wiping & Departing>
  | Of<'ForgetMachineSet', { readonly setId: string }>
  | Of<'ApplyManifest', { readonly name: string; readonly viaMachineId: string }>
  | Of<'RemoveManifest', { readonly name: string; readonly viaMachineId: string }>
  /** Applies the bootstrap manifests, such as CoreDNS, as the given control-plane machine now renders them. */
  | Of<'SyncBootstrapManifests', { readonly viaMachineId: string; readonly talosVersion: string }>
  | Of<
      'SyncPoolNodes',
      WantedNodes & {
        readonly viaMachineId: string;
        readonly fingerprint: string;
        readonly taintTimes: TaintTimes;
      }
    >
  | Of<
      'ApproveServingCertificates',
      {
        readonly viaMachineId: string;
        readonly requests: readonly { readonly name: string; readonly uid: string }[];
      }
    >
  /** Creates the deleted DaemonSet of node-local DNS again, and changes nothing else. */
  | Of<'RestoreNodeLocalDns', { readonly viaMachineId: string }>
  | Of<'LookAtAffiliates'>
  /** Deletes the discovery records of machines that no longer exist. */
  | Of<'DeleteAffiliates', { readonly affiliateIds: readonly string[] }>
  | Of<'BeginTeardown', WithoutBackup>
  | Of<'CleanAffiliates'>
  | Of<'DeleteCluster'>;

export type StepOf<T extends ClusterStepType> = Extract<ClusterStep, { type: T }>;

/** How a machine replacement ended. `Dropped` means that it was no longer needed. */
export const REMEDIATION_OUTCOMES = ['Replaced', 'Failed', 'Dropped'] as const;
export type RemediationOutcome = (typeof REMEDIATION_OUTCOMES)[number];

/** The reasons for which a provider may destroy a machine. One is stored with the machine request. */
export const GATE_REASONS = [
  'NeverProvisioned',
  'NeverConfigured',
  'ResetConfirmed',
  'ResetSkipped',
  'DisksKept',
  'MachineGone',
] as const;
export type GateReason = (typeof GATE_REASONS)[number];

type Fields<T extends ClusterStepType> = Omit<StepOf<T>, keyof Step>;

/** Builds a step. Steps that create or delete a whole cluster are not disruptive, because no etcd quorum is at risk. */
export function step<T extends ClusterStepType>(
  type: T,
  target: string,
  because: string,
  fields: Fields<T>,
): ClusterStep {
  const base: Step = {
    type,
    target,
    because,
    disruptive: false,
    deadlineMs: STEP_RULES[type].deadlineMs,
    parallel: STEP_RULES[type].isParallel,
  };
  return { ...base, ...fields } as ClusterStep;
}
