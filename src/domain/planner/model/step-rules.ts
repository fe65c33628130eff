/** The deadline and the safety rules of every step. Each row names a profile and lists its differences. None is a default. */
import { LONGEST_TRANSFER_MS } from '../../backups/transfer-progress';
import { MINUTE_MS, SECOND_MS } from '../../shared/units';

export interface StepRules {
  /** How long the step may run. It exceeds the timeouts of the step's Talos calls, so none outlives the lease. */
  readonly deadlineMs: number;
  /** The step acts on one machine, and may run beside other such steps. */
  readonly isParallel: boolean;
  /**
   * A cluster that matches its records also needs the step from time to time. After a platform restore, it therefore
   * does not count as a difference.
   */
  readonly isRoutine: boolean;
  /**
   * The holds that do not stop the step. They are a pause, a freeze, and the hold after a platform restore. Only a step
   * that changes nothing but records may run during one.
   */
  readonly runsDuring: 'noHold' | 'platformRestore' | 'everyHold';
  /** A step that `sends` the newest secrets to a machine, or `advances` a CA rotation, waits for the recovery journal. */
  readonly secrets: 'none' | 'sends' | 'advances';
  /** In a rollout, the step takes a healthy machine down only after the template's health checks have passed. */
  readonly awaitsHealthChecks: boolean;
  /**
   * The effect on its machine that needs a guard:
   * - `startsEtcd`: the step is dropped for a machine that is being replaced.
   * - `discardsData`: the step is dropped for a machine that may hold the last copy of etcd's data.
   * - `forgetsMachine`: the machine's Node and discovery record are deleted first.
   */
  readonly effect: 'none' | 'startsEtcd' | 'discardsData' | 'forgetsMachine';
  /**
   * Whether the step takes a machine out of service for good, and is dropped if its set needs that machine. With
   * `ifLeaving`, the same step also prepares a reboot. A step that requests the successor must not wait for it.
   */
  readonly givesUpMachine: 'never' | 'always' | 'ifLeaving';
  /** Tells the person who ends a hold that the step leads to a wipe. Null if it does not. */
  readonly wipeWarning: string | null;
  /**
   * What platform operators read of the step without a support session. With `target`, its `because` can name the
   * tenant's objects or quote a user's reason. With `type`, its target is such a name too.
   */
  readonly operatorsSee: 'all' | 'target' | 'type';
}

type Profile = Omit<StepRules, 'deadlineMs' | 'isParallel'>;

/** Every hold stops the step, and no other guard applies. */
const UNGUARDED = {
  isRoutine: false,
  runsDuring: 'noHold',
  secrets: 'none',
  awaitsHealthChecks: false,
  effect: 'none',
  givesUpMachine: 'never',
  wipeWarning: null,
  operatorsSee: 'all',
} as const satisfies Profile;

/** Upkeep that any healthy cluster needs. */
const ROUTINE = { ...UNGUARDED, isRoutine: true } as const satisfies Profile;

/** The step takes a healthy machine or component down for a change. */
const ROLLS_OUT = { ...UNGUARDED, awaitsHealthChecks: true } as const satisfies Profile;

/** The step takes a machine out of service for good. */
const GIVES_UP = { ...UNGUARDED, givesUpMachine: 'always' } as const satisfies Profile;

export const STEP_RULES = {
  // Provisioning
  CreateSecrets: { ...UNGUARDED, deadlineMs: 60 * SECOND_MS, isParallel: false },
  AssignGatewayPort: { ...UNGUARDED, deadlineMs: 30 * SECOND_MS, isParallel: false },
  RegisterSchematic: { ...UNGUARDED, deadlineMs: 30 * SECOND_MS, isParallel: false },
  CreateRequestSet: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  ResizeRequestSet: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  CreateRequests: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  AllocateMachine: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: true },
  PinBootstrap: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  Bootstrap: { ...UNGUARDED, deadlineMs: 4 * MINUTE_MS, isParallel: false, effect: 'startsEtcd' },
  RecordBootstrapped: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },

  // Machine configs
  ApplyConfig: { ...UNGUARDED, deadlineMs: 5 * MINUTE_MS, isParallel: true, secrets: 'sends' },
  EndConfigChange: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: true, operatorsSee: 'target' },
  RollBackConfig: { ...UNGUARDED, deadlineMs: 5 * MINUTE_MS, isParallel: true, operatorsSee: 'target' },
  ForgetPreviousConfig: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: true },
  MoveLease: { ...UNGUARDED, deadlineMs: 2 * MINUTE_MS, isParallel: false },
  RevertPatches: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false, operatorsSee: 'target' },
  RecordFailedInstall: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  RejoinMachine: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  ReplaceImage: { ...UNGUARDED, deadlineMs: 15 * MINUTE_MS, isParallel: true },
  RebootIntoConfig: { ...ROLLS_OUT, deadlineMs: 5 * MINUTE_MS, isParallel: false, secrets: 'sends' },

  // Certificates
  BeginCaRotation: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  RecordWorkersSwitched: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  RecordKeyMilestone: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  RecordLeavingRecipients: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  SyncNodeCredentials: { ...UNGUARDED, deadlineMs: 60 * SECOND_MS, isParallel: false },
  DropReplacedCas: { ...UNGUARDED, deadlineMs: 60 * SECOND_MS, isParallel: false },
  TurnAuthorities: { ...UNGUARDED, deadlineMs: 60 * SECOND_MS, isParallel: false, secrets: 'advances' },
  RestartSystemWorkloads: { ...UNGUARDED, deadlineMs: 60 * SECOND_MS, isParallel: false },
  EndCaRotation: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  ApproveServingCertificates: { ...ROUTINE, deadlineMs: 2 * MINUTE_MS, isParallel: false },

  // Upgrades
  RunHealthChecks: { ...UNGUARDED, deadlineMs: 60 * SECOND_MS, isParallel: false, operatorsSee: 'target' },
  BeginUpgradeReplacement: {
    ...ROLLS_OUT,
    deadlineMs: 10 * SECOND_MS,
    isParallel: false,
    wipeWarning: 'the machine is then replaced and wiped',
  },
  EndUpgradeReplacement: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  // The machine pulls the installer image before it answers.
  UpgradeTalos: { ...ROLLS_OUT, deadlineMs: 15 * MINUTE_MS, isParallel: false },
  RebootForRenewal: { ...ROLLS_OUT, deadlineMs: 4 * MINUTE_MS, isParallel: false },
  EndUpgrade: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: true },
  RollBackTalos: { ...ROLLS_OUT, deadlineMs: 4 * MINUTE_MS, isParallel: false },
  RebootAfterRollback: { ...UNGUARDED, deadlineMs: 4 * MINUTE_MS, isParallel: false },
  EndTalosRollback: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  PullImages: { ...UNGUARDED, deadlineMs: 12 * MINUTE_MS, isParallel: true },
  UpgradeComponent: { ...ROLLS_OUT, deadlineMs: 3 * MINUTE_MS, isParallel: false, secrets: 'sends' },
  UpgradeKubeProxy: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  EndComponent: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: true },

  // Backups and restores
  AskForBackup: { ...ROUTINE, deadlineMs: 10 * SECOND_MS, isParallel: false },
  // This step and `Recover` end when their transfer stalls.
  CheckRestoreBackup: {
    ...UNGUARDED,
    deadlineMs: LONGEST_TRANSFER_MS,
    isParallel: false,
    wipeWarning: 'all control-plane machines are then wiped',
  },
  // The step first reads the start of the backup.
  BeginRestore: {
    ...UNGUARDED,
    deadlineMs: 5 * MINUTE_MS,
    isParallel: false,
    wipeWarning: 'all control-plane machines are then wiped',
  },
  Recover: { ...UNGUARDED, deadlineMs: LONGEST_TRANSFER_MS, isParallel: false, effect: 'startsEtcd' },
  EndRestore: { ...UNGUARDED, deadlineMs: 60 * SECOND_MS, isParallel: false },
  AbandonRestore: {
    ...UNGUARDED,
    deadlineMs: 10 * SECOND_MS,
    isParallel: false,
    runsDuring: 'platformRestore',
  },
  WithdrawRestore: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false, runsDuring: 'everyHold' },
  PostponeRestore: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false, runsDuring: 'everyHold' },
  FailRestore: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },

  // Moves and lost sites
  AdvanceMove: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  EndConversion: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  TimeMove: { ...ROUTINE, deadlineMs: 10 * SECOND_MS, isParallel: false, runsDuring: 'everyHold' },
  ReissueRequest: { ...GIVES_UP, deadlineMs: 10 * SECOND_MS, isParallel: false },
  ShutDownMachine: { ...GIVES_UP, deadlineMs: 2 * MINUTE_MS, isParallel: false },
  AbandonMachines: { ...UNGUARDED, deadlineMs: 60 * SECOND_MS, isParallel: false },

  // etcd membership
  PromoteLearner: { ...UNGUARDED, deadlineMs: 30 * SECOND_MS, isParallel: false },
  MarkRemoval: {
    ...GIVES_UP,
    deadlineMs: 10 * SECOND_MS,
    isParallel: false,
    wipeWarning: 'the machine is then wiped',
  },
  GiveUpSuccessor: {
    ...GIVES_UP,
    deadlineMs: 10 * SECOND_MS,
    isParallel: false,
    wipeWarning: 'the new machine is then wiped and destroyed, unless it is protected',
  },
  RecordFailedChanges: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  MarkStrays: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  // Leaving etcd includes a leadership transfer.
  LeaveEtcd: { ...GIVES_UP, deadlineMs: 5 * MINUTE_MS, isParallel: false, effect: 'discardsData' },
  RemoveMember: { ...GIVES_UP, deadlineMs: 2 * MINUTE_MS, isParallel: false },
  RecordLeft: { ...UNGUARDED, deadlineMs: 30 * SECOND_MS, isParallel: false },

  // etcd maintenance
  BeginEtcdUpkeep: { ...ROUTINE, deadlineMs: 10 * SECOND_MS, isParallel: false },
  CompactEtcd: { ...UNGUARDED, deadlineMs: 6 * MINUTE_MS, isParallel: false },
  DefragmentEtcd: { ...ROUTINE, deadlineMs: 6 * MINUTE_MS, isParallel: false },
  DisarmEtcdAlarm: { ...UNGUARDED, deadlineMs: 60 * SECOND_MS, isParallel: false },
  EndEtcdUpkeep: { ...ROUTINE, deadlineMs: 10 * SECOND_MS, isParallel: false },

  // Remediation
  CheckPower: { ...ROUTINE, deadlineMs: 10 * SECOND_MS, isParallel: true },
  ProbeMachine: { ...UNGUARDED, deadlineMs: 5 * MINUTE_MS, isParallel: false },
  RepairMachine: { ...UNGUARDED, deadlineMs: 4 * MINUTE_MS, isParallel: false },
  RenewPowerCycle: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  WithdrawPowerCycle: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  RestartKubelet: { ...UNGUARDED, deadlineMs: 4 * MINUTE_MS, isParallel: true },
  Remediate: {
    ...UNGUARDED,
    deadlineMs: 30 * SECOND_MS,
    isParallel: false,
    effect: 'discardsData',
    wipeWarning: 'the machine is then wiped and replaced',
    operatorsSee: 'target',
  },
  RebuildFromSurvivor: {
    ...UNGUARDED,
    deadlineMs: 30 * SECOND_MS,
    isParallel: false,
    effect: 'discardsData',
    wipeWarning: 'the control plane is then wiped and restored',
  },
  RebuildOnSuccessor: {
    ...UNGUARDED,
    deadlineMs: 30 * SECOND_MS,
    isParallel: false,
    wipeWarning: 'the machine is then destroyed, and etcd restored on a new one',
  },
  RefuseReplacement: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false, operatorsSee: 'target' },
  CancelRebuild: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },
  EndRemediation: { ...ROUTINE, deadlineMs: 10 * SECOND_MS, isParallel: false },
  EndRequest: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },

  // Drains
  DrainNode: {
    ...ROLLS_OUT,
    deadlineMs: 30 * SECOND_MS,
    isParallel: true,
    givesUpMachine: 'ifLeaving',
    operatorsSee: 'target',
  },
  GiveUpDrain: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false, operatorsSee: 'target' },
  DeferDrain: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false, operatorsSee: 'target' },
  EndBlockedDrain: { ...ROUTINE, deadlineMs: 10 * SECOND_MS, isParallel: false },
  UncordonNode: { ...UNGUARDED, deadlineMs: 30 * SECOND_MS, isParallel: false, operatorsSee: 'target' },

  // Machine removal
  RequestDeprovision: {
    ...GIVES_UP,
    deadlineMs: 10 * SECOND_MS,
    isParallel: true,
    wipeWarning: 'the machine is then wiped and destroyed',
  },
  ListClaims: {
    ...UNGUARDED,
    deadlineMs: 30 * SECOND_MS,
    isParallel: false,
    wipeWarning: 'a worker of the pool is then wiped',
  },
  RecordDeparture: {
    ...ROUTINE,
    deadlineMs: 10 * SECOND_MS,
    isParallel: false,
    runsDuring: 'everyHold',
    operatorsSee: 'target',
  },
  WithdrawRemoval: {
    ...UNGUARDED,
    deadlineMs: 10 * SECOND_MS,
    isParallel: false,
    runsDuring: 'everyHold',
    operatorsSee: 'target',
  },
  ReturnToService: { ...UNGUARDED, deadlineMs: 30 * SECOND_MS, isParallel: false },
  ResetMachine: {
    ...GIVES_UP,
    deadlineMs: 2 * MINUTE_MS,
    isParallel: true,
    effect: 'discardsData',
    wipeWarning: 'this wipes the machine',
  },
  OpenGate: {
    ...GIVES_UP,
    deadlineMs: 30 * SECOND_MS,
    isParallel: true,
    effect: 'discardsData',
    wipeWarning: 'the provider then destroys the machine',
  },
  RemoveTraces: { ...UNGUARDED, deadlineMs: 30 * SECOND_MS, isParallel: false },
  CleanUpNode: { ...UNGUARDED, deadlineMs: 30 * SECOND_MS, isParallel: false },
  ForgetRequest: {
    ...UNGUARDED,
    deadlineMs: 10 * SECOND_MS,
    isParallel: true,
    effect: 'forgetsMachine',
    operatorsSee: 'target',
  },
  ReleaseMachine: { ...GIVES_UP, deadlineMs: 30 * SECOND_MS, isParallel: true, effect: 'forgetsMachine' },
  ForgetMachineSet: { ...UNGUARDED, deadlineMs: 10 * SECOND_MS, isParallel: false },

  // Objects in Kubernetes
  // Applying a manifest needs one Kubernetes API call per object.
  ApplyManifest: { ...UNGUARDED, deadlineMs: 60 * SECOND_MS, isParallel: false, operatorsSee: 'type' },
  RemoveManifest: { ...UNGUARDED, deadlineMs: 60 * SECOND_MS, isParallel: false, operatorsSee: 'type' },
  // The bootstrap manifests have about thirty objects, with a few API calls each.
  SyncBootstrapManifests: { ...UNGUARDED, deadlineMs: 3 * MINUTE_MS, isParallel: false },
  RestoreNodeLocalDns: { ...UNGUARDED, deadlineMs: MINUTE_MS, isParallel: false },
  SyncPoolNodes: { ...ROUTINE, deadlineMs: 2 * MINUTE_MS, isParallel: false },

  // Discovery records
  LookAtAffiliates: { ...ROUTINE, deadlineMs: 30 * SECOND_MS, isParallel: false },
  DeleteAffiliates: { ...UNGUARDED, deadlineMs: 30 * SECOND_MS, isParallel: false },
  CleanAffiliates: { ...UNGUARDED, deadlineMs: 30 * SECOND_MS, isParallel: false },

  // Cluster deletion
  BeginTeardown: {
    ...UNGUARDED,
    deadlineMs: 10 * SECOND_MS,
    isParallel: false,
    wipeWarning: 'all machines are then wiped',
  },
  DeleteCluster: { ...UNGUARDED, deadlineMs: 20 * SECOND_MS, isParallel: false },
} as const satisfies Record<string, StepRules>;

export type ClusterStepType = keyof typeof STEP_RULES;

/** The steps that have the given effect. */
export type StepTypeWith<Effect extends StepRules['effect']> = {
  [Type in ClusterStepType]: (typeof STEP_RULES)[Type]['effect'] extends Effect ? Type : never;
}[ClusterStepType];

/** The steps that may take a machine out of service for good. */
export type GivingUpStepType = {
  [Type in ClusterStepType]: (typeof STEP_RULES)[Type]['givesUpMachine'] extends 'never' ? never : Type;
}[ClusterStepType];

/** Finds the rules of a step that an explanation names. A stored explanation may name a step of another release. */
export function findStepRules(name: string): StepRules | undefined {
  return Object.hasOwn(STEP_RULES, name) ? STEP_RULES[name as ClusterStepType] : undefined;
}
