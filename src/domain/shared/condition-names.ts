/** Every condition type and reason. They are part of the API: add new ones, but never rename or remove one. */

export type ConditionType = ClusterConditionType | MachineConditionType;
export type ConditionReason = (typeof CONDITION_REASONS)[number];

type ClusterConditionType =
  | 'Ready'
  | 'Available'
  | 'Reconciling'
  | 'Paused'
  | 'MachinesProvisioned'
  | 'MachinesHealthy'
  | 'VolumesReady'
  | 'ConfigAccepted'
  | 'ConfigApplied'
  | 'ConfigUpToDate'
  | 'Bootstrapped'
  | 'EtcdHealthy'
  | 'APIServerAvailable'
  | 'ControlPlaneReady'
  | 'ControlPlaneSized'
  | 'ControlPlaneRenewed'
  | 'WorkersReady'
  | 'WorkersHaveDiskSpace'
  | 'Autoscaling'
  | 'KonnectivityReady'
  | 'KonnectivityUpToDate'
  | 'WorkloadNetworkReady'
  | 'DirectRoutesReady'
  | 'LeadersElected'
  | 'WebhooksSafe'
  | 'TalosUpToDate'
  | 'KubernetesUpToDate'
  | 'BootstrapManifestsUpToDate'
  | 'ManifestsApplied'
  | 'DiscoveryClean'
  | 'BackedUp'
  | 'BackupsRestore'
  | 'AuthoritiesReplaced'
  | 'MatchesItsRecords';

type MachineConditionType =
  | 'Exists'
  | 'TalosAnswers'
  | 'Running'
  | 'ServicesHealthy'
  | 'ServicesStarted'
  | 'EtcdMemberHealthy'
  | 'EtcdLeader'
  | 'Departure'
  | 'UpgradeInstalled'
  | 'StaticPodsReady'
  | 'APIServerReady'
  | 'NodeReady'
  | 'TalosReady';

const LIFECYCLE_REASONS = [
  'AllMachinesExist',
  'WaitingForLeaders',
  'WaitingForMachines',
  'ProvisioningFailed',
  'AllMachinesReady',
  'ControlPlaneReady',
  'PartlyAvailable',
  'NotAvailable',
  'Serving',
  'NotServing',
  'NoWorkers',
  'AllWorkersReady',
  'WorkerDiskFull',
  'WaitingForWorkers',
  'AgentsConnected',
  'AgentsDisconnected',
  'AgentsIndirect',
  'RoutesUp',
  'LeaseExpired',
  'BlockedByWebhook',
  'WebhookCanBlock',
  'NetworkReady',
  'OwnNetwork',
  'DnsNotReady',
  'PeersDown',
  'AddressClash',
  'AsAsked',
  'ScalingUp',
  'ScalingDown',
  'Replacing',
  'ResizeHalted',
  'Remediating',
  'NoneUnhealthy',
  'NoneStale',
  'StaleRecords',
  'DiscoveryUnavailable',
  'PausedOnRequest',
  'ReconcileFailing',
  'Deleting',
] as const;

const ETCD_REASONS = [
  'WaitingForFirstMachine',
  'Bootstrapping',
  'Bootstrapped',
  'NotBootstrapped',
  'WaitingForMembers',
  'AllMembersHealthy',
  'MembersUnhealthy',
  'MembershipUnknown',
  'NoSpace',
  'QuorumLost',
  'Lost',
] as const;

const CONFIG_REASONS = [
  'AllConfigured',
  'WaitingForConfig',
  'NoneRefused',
  'ConfigRejected',
  'ConfigRolledBack',
  'AllApplied',
  'NoControlPlane',
  'Applying',
  'Rebooting',
  'AwaitsReboot',
  'WaitingForReboot',
  'Waiting',
  'ManifestRefused',
  'ManifestFailed',
  'UpToDate',
  'Outdated',
] as const;

const UPGRADE_REASONS = [
  'AllAtVersion',
  'NotReconciled',
  'VersionAhead',
  'Upgrading',
  'Locked',
  'Paused',
  'Aborted',
  'Withdrawn',
  'OutsideWindow',
  'DisruptionBudget',
  'RolledBack',
  'UpgradeTimedOut',
  'ComponentTimedOut',
  'ComponentRefused',
  'ImagesMissing',
  'RenewalNotDue',
  'RenewalPlanned',
  'RenewalDue',
  'RenewalBlocked',
  'DroppedApisInUse',
] as const;

const BACKUP_REASONS = [
  'Fresh',
  'Due',
  'BackupMissed',
  'BackupsNotScheduled',
  'NoBackupStore',
  'Drilled',
  'DrillFailed',
  'DrillSkipped',
  'Restoring',
  'AwaitsRelease',
  'Differs',
] as const;

const AUTOSCALING_REASONS = [
  'AutoscalerRunning',
  'AutoscalerNotRunning',
  'ScalingHeld',
  'QuotaExceeded',
  'TenantSuspended',
  'NoCapacity',
  'ProviderIdConflict',
] as const;

const MACHINE_REASONS = [
  'Exists',
  'NotMadeYet',
  'MachineGone',
  'AskedFor',
  'NotSeenYet',
  'NotTold',
  'Healthy',
  'Answers',
  'CertificateNotValid',
  'NoAnswer',
  'OtherMachineAnswers',
  'NotConfigured',
  'Running',
  'NotRunning',
  'StageUnknown',
  'ServicesHealthy',
  'ServicesUnhealthy',
  'ServiceWaiting',
  'VolumeFailed',
  'BootBlocked',
  'NotEtcdMember',
  'MemberHealthy',
  'MemberUnhealthy',
  'Learner',
  'Leads',
  'Draining',
  'Stranded',
  'Wiping',
  'Returning',
  'StaticPodsReady',
  'StaticPodsNotReady',
  'PodStatusesStale',
  'Overloaded',
  'NodeReady',
  'NodeNotReady',
  'TalosReady',
  'NotReady',
] as const;

export const CONDITION_REASONS = [
  ...LIFECYCLE_REASONS,
  ...ETCD_REASONS,
  ...CONFIG_REASONS,
  ...UPGRADE_REASONS,
  ...BACKUP_REASONS,
  ...AUTOSCALING_REASONS,
  ...MACHINE_REASONS,
] as const;
