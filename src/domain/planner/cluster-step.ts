/** The actions on a cluster. Each is idempotent and safe to repeat after a crash: what to do next is always derived from what is seen. */
import type { KubernetesComponent } from '../kubernetes/components';
import type { RepairAction } from '../machine/repair';
import type { MachineShape } from '../tiers/size-tiers';
import type { UnregisteredSchematic } from '../schematic/schematic';
import type { ComponentFailure } from './cluster-snapshot';
import type { Step } from './plan';

type Of<T extends string, Fields = unknown> = Step & { readonly type: T } & Fields;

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
        /** Of the machines that are requested from now on. */
        readonly shape: MachineShape;
      }
    >
  /** Until so many of the set are alive. */
  | Of<'CreateRequests', { readonly setId: string; readonly requestSetId: string; readonly alive: number }>
  | Of<'AllocateMachine', { readonly machineId: string; readonly setId: string; readonly hostname: string }>
  | Of<
      'ApplyConfig',
      {
        readonly machineId: string;
        /** `reboot` is for a machine that serves nothing; others get `RebootIntoConfig`. */
        readonly mode: 'maintenance' | 'live' | 'reboot';
        /** Record a `ConfigChange`, which holds the rollout until it is verified. */
        readonly verify?: true;
      }
    >
  | Of<'EndConfigChange', { readonly machineId: string }>
  /** `component`: the one whose log may name the cause. */
  | Of<'RollBackConfig', { readonly machineId: string; readonly component?: string }>
  /** The set falls back to its last good patches. */
  | Of<'RevertPatches', { readonly setId: string }>
  /** The machine is back in maintenance mode after accepting a config, for the `count`th time. */
  | Of<'RecordFailedInstall', { readonly machineId: string; readonly count: number }>
  | Of<'PinBootstrap', { readonly machineId: string; readonly insteadOf: string | null }>
  | Of<'Bootstrap', { readonly machineId: string }>
  /** The same on the data of the cluster's backup. */
  | Of<'Recover', { readonly machineId: string }>
  | Of<'RecordBootstrapped'>
  | Of<'AskForBackup', { readonly occasion: 'upgrade' | 'deletion' | 'request' }>
  /** What was known of the etcd that is given up is forgotten. */
  | Of<'BeginRestore'>
  | Of<'EndRestore', { readonly viaMachineId: string; readonly staleNodes: readonly string[] }>
  /** How many turns it takes from now on is written down. */
  | Of<'BeginCaRotation'>
  /** The next of `turnAuthorities`. */
  | Of<'TurnAuthorities'>
  /** Rolls the workloads of kube-system, so that their pods load the new CA. */
  | Of<'RestartSystemWorkloads', { readonly viaMachineId: string }>
  | Of<'EndCaRotation'>
  | Of<'RequestDeprovision', { readonly requestId: string }>
  /** Of a named machine of the control plane: its end is asked for. */
  | Of<'MarkRemoval', { readonly machineId: string }>
  /** The members that no machine owns, as of now. */
  | Of<'MarkStrays', { readonly memberIds: readonly string[] }>
  | Of<
      'LeaveEtcd',
      { readonly machineId: string; readonly memberId: string; readonly forfeitLeadership: boolean }
    >
  /** Of a member that cannot leave by itself; the machine that is asked keeps its own. */
  | Of<'RemoveMember', { readonly memberId: string; readonly viaMachineId: string }>
  | Of<'RecordLeft', { readonly machineId: string }>
  | Of<'CheckPower', { readonly requestId: string }>
  | Of<'RepairMachine', { readonly machineId: string; readonly action: RepairAction }>
  /** The lost machine is back before its provider destroyed it. */
  | Of<'CancelRebuild'>
  /** Gives an unhealthy machine up and asks for another one, in one transaction. */
  | Of<
      'Remediate',
      {
        readonly machineId: string;
        readonly requestId: string;
        readonly setId: string;
        readonly reason: string;
        readonly attempt: number;
        readonly arithmetic: Readonly<Record<string, unknown>>;
        /** It held all of etcd: the machine in its place begins from this backup. */
        readonly restoreFrom?: { readonly id: string; readonly takenAt: Date };
        /** Someone asked for this rebuild, so it goes on even if the machine returns. */
        readonly isRequested?: true;
      }
    >
  /** A replacement that somebody asked for is not made, and nobody waits for it any more. */
  | Of<
      'RefuseReplacement',
      {
        readonly markedId: string;
        readonly reason: string;
        readonly arithmetic: Readonly<Record<string, unknown>>;
      }
    >
  | Of<'EndRemediation', { readonly remediationId: string; readonly outcome: RemediationOutcome }>
  /** No new pods, and those that are there are asked to go. */
  | Of<'DrainNode', { readonly machineId: string; readonly viaMachineId: string }>
  | Of<'GiveUpDrain', { readonly machineId: string }>
  | Of<'UncordonNode', { readonly machineId: string; readonly viaMachineId: string }>
  /** A kubelet that starts registers its Node, which is gone. */
  | Of<'RestartKubelet', { readonly machineId: string; readonly viaMachineId: string }>
  /** Its Kubernetes Node and its discovery record. */
  | Of<'RemoveTraces', { readonly machineId: string; readonly viaMachineId: string }>
  | Of<'ResetMachine', { readonly machineId: string }>
  | Of<
      'UpgradeTalos',
      {
        readonly machineId: string;
        /** Observed and wanted version, without v: the client refuses to send a managed machine down. */
        readonly from: string;
        readonly to: string;
        /** Of its new image; absent: it keeps its own. */
        readonly schematicId?: string;
        readonly bootId: string;
        readonly forfeitLeadership: boolean;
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
  /** null: it is back as it should be. */
  | Of<
      'EndUpgrade',
      { readonly machineId: string; readonly failure: 'RolledBack' | 'UpgradeTimedOut' | null }
    >
  /** Of the next Kubernetes; nothing is restarted yet. */
  | Of<'PullImages', { readonly machineId: string; readonly version: string }>
  | Of<
      'UpgradeComponent',
      {
        readonly machineId: string;
        readonly component: KubernetesComponent;
        /** Without v: a managed component is never sent down. */
        readonly from: string;
        readonly to: string;
        /** As `SentComponent.replaces`. */
        readonly replaces?: string;
      }
    >
  /** In its config: its pods belong to the cluster, and come with `SyncBootstrapManifests`. */
  | Of<'UpgradeKubeProxy', { readonly machineId: string; readonly version: string }>
  /** null: it runs as it should. */
  | Of<'EndComponent', { readonly machineId: string; readonly failure: ComponentFailure | null }>
  | Of<'OpenGate', { readonly requestId: string; readonly reason: GateReason }>
  /** forced: what its provider still has is not waited for. */
  | Of<'ForgetRequest', { readonly requestId: string; readonly forced: boolean }>
  | Of<'ReleaseMachine', { readonly machineId: string }>
  | Of<'ForgetMachineSet', { readonly setId: string }>
  | Of<'ApplyManifest', { readonly name: string; readonly viaMachineId: string }>
  | Of<'RemoveManifest', { readonly name: string; readonly viaMachineId: string }>
  /** As that machine makes them by now. */
  | Of<'SyncBootstrapManifests', { readonly viaMachineId: string }>
  | Of<'LookAtAffiliates'>
  /** Of machines that are no more. */
  | Of<'DeleteAffiliates', { readonly affiliateIds: readonly string[] }>
  | Of<'CleanAffiliates'>
  | Of<'DeleteCluster'>;

export type ClusterStepType = ClusterStep['type'];

/** Dropped: the replacement itself was not wanted any more. */
export const REMEDIATION_OUTCOMES = ['Replaced', 'Failed', 'Dropped'] as const;
export type RemediationOutcome = (typeof REMEDIATION_OUTCOMES)[number];

/** Why the provider may destroy a machine; kept with the request. */
export const GATE_REASONS = [
  'NeverProvisioned',
  'NeverConfigured',
  'ResetConfirmed',
  'ResetSkipped',
  'MachineGone',
] as const;
export type GateReason = (typeof GATE_REASONS)[number];

type Fields<T extends ClusterStepType> = Omit<Extract<ClusterStep, { type: T }>, keyof Step>;

const SECOND = 1000;
const MINUTE = 60 * SECOND;
/** A step that calls Talos outlasts the deadlines of its calls, so that none is still running when the lease is released. */
const DEADLINES: Readonly<Record<ClusterStepType, number>> = {
  CreateSecrets: 60 * SECOND,
  AssignGatewayPort: 30 * SECOND,
  RegisterSchematic: 30 * SECOND,
  CreateRequestSet: 10 * SECOND,
  ResizeRequestSet: 10 * SECOND,
  CreateRequests: 10 * SECOND,
  AllocateMachine: 10 * SECOND,
  ApplyConfig: 5 * MINUTE,
  EndConfigChange: 10 * SECOND,
  RollBackConfig: 5 * MINUTE,
  RevertPatches: 10 * SECOND,
  RecordFailedInstall: 10 * SECOND,
  PinBootstrap: 10 * SECOND,
  Bootstrap: 4 * MINUTE,
  // Gigabytes may have to go there.
  Recover: 30 * MINUTE,
  RecordBootstrapped: 10 * SECOND,
  AskForBackup: 10 * SECOND,
  // All of the backup is read first.
  BeginRestore: 30 * MINUTE,
  EndRestore: 60 * SECOND,
  BeginCaRotation: 10 * SECOND,
  TurnAuthorities: 10 * SECOND,
  RestartSystemWorkloads: 60 * SECOND,
  EndCaRotation: 10 * SECOND,
  RequestDeprovision: 10 * SECOND,
  MarkRemoval: 10 * SECOND,
  MarkStrays: 10 * SECOND,
  // Leadership first, then the leave.
  LeaveEtcd: 5 * MINUTE,
  RemoveMember: 2 * MINUTE,
  RecordLeft: 10 * SECOND,
  CheckPower: 10 * SECOND,
  RepairMachine: 4 * MINUTE,
  CancelRebuild: 10 * SECOND,
  Remediate: 10 * SECOND,
  RefuseReplacement: 10 * SECOND,
  EndRemediation: 10 * SECOND,
  DrainNode: 30 * SECOND,
  GiveUpDrain: 10 * SECOND,
  UncordonNode: 30 * SECOND,
  RestartKubelet: 4 * MINUTE,
  RemoveTraces: 30 * SECOND,
  ResetMachine: 2 * MINUTE,
  // The machine pulls the image before it answers.
  UpgradeTalos: 15 * MINUTE,
  RebootIntoConfig: 5 * MINUTE,
  EndUpgrade: 10 * SECOND,
  PullImages: 12 * MINUTE,
  UpgradeComponent: 3 * MINUTE,
  UpgradeKubeProxy: 10 * SECOND,
  EndComponent: 10 * SECOND,
  OpenGate: 10 * SECOND,
  ForgetRequest: 10 * SECOND,
  ReleaseMachine: 10 * SECOND,
  ForgetMachineSet: 10 * SECOND,
  // Each of its objects is a call.
  ApplyManifest: 60 * SECOND,
  RemoveManifest: 60 * SECOND,
  // Some thirty objects, each with a few calls.
  SyncBootstrapManifests: 3 * MINUTE,
  LookAtAffiliates: 30 * SECOND,
  DeleteAffiliates: 30 * SECOND,
  CleanAffiliates: 30 * SECOND,
  DeleteCluster: 20 * SECOND,
};

/** One machine each: they do not wait for one another. */
const PARALLEL: readonly ClusterStepType[] = [
  'ApplyConfig',
  'EndConfigChange',
  'RollBackConfig',
  'CheckPower',
  'DrainNode',
  'RestartKubelet',
  'ResetMachine',
  'EndUpgrade',
  'PullImages',
  'EndComponent',
  'OpenGate',
  'RequestDeprovision',
  'ForgetRequest',
  'ReleaseMachine',
  'AllocateMachine',
];

/**
 * Makes a step. None of the actions of building or tearing down a whole cluster takes the disruption slot: there is no
 * serving quorum that they could break.
 */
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
    deadlineMs: DEADLINES[type],
    parallel: PARALLEL.includes(type),
  };
  return { ...base, ...fields } as ClusterStep;
}
