/** Every condition type and reason. They are part of the API: add new ones, but never rename or remove one. */

export type ConditionType = ClusterConditionType | MachineConditionType;
export type ConditionReason =
  | LifecycleReason
  | EtcdReason
  | ConfigReason
  | UpgradeReason
  | BackupReason
  | AutoscalingReason
  | MachineReason;

type ClusterConditionType =
  | 'Ready'
  | 'Available'
  | 'Reconciling'
  | 'Paused'
  | 'MachinesProvisioned'
  | 'MachinesHealthy'
  | 'ConfigAccepted'
  | 'ConfigApplied'
  | 'ConfigUpToDate'
  | 'Bootstrapped'
  | 'EtcdHealthy'
  | 'APIServerAvailable'
  | 'ControlPlaneReady'
  | 'ControlPlaneSized'
  | 'WorkersReady'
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
  | 'EtcdMemberHealthy'
  | 'EtcdLeader'
  | 'Departure'
  | 'StaticPodsReady'
  | 'APIServerReady'
  | 'NodeReady'
  | 'TalosReady';

type LifecycleReason =
  | 'AllMachinesExist'
  | 'WaitingForLeaders'
  | 'WaitingForMachines'
  | 'ProvisioningFailed'
  | 'AllMachinesReady'
  | 'ControlPlaneReady'
  | 'PartlyAvailable'
  | 'NotAvailable'
  | 'Serving'
  | 'NotServing'
  | 'NoWorkers'
  | 'AllWorkersReady'
  | 'WaitingForWorkers'
  | 'AgentsConnected'
  | 'AgentsDisconnected'
  | 'AgentsIndirect'
  | 'RoutesUp'
  | 'LeaseExpired'
  | 'BlockedByWebhook'
  | 'WebhookCanBlock'
  | 'NetworkReady'
  | 'OwnNetwork'
  | 'DnsNotReady'
  | 'PeersDown'
  | 'AddressClash'
  | 'AsAsked'
  | 'ScalingUp'
  | 'ScalingDown'
  | 'Replacing'
  | 'Remediating'
  | 'NoneUnhealthy'
  | 'NoneStale'
  | 'StaleRecords'
  | 'DiscoveryUnavailable'
  | 'PausedOnRequest'
  | 'ReconcileFailing'
  | 'Deleting';

type EtcdReason =
  | 'WaitingForFirstMachine'
  | 'Bootstrapping'
  | 'Bootstrapped'
  | 'NotBootstrapped'
  | 'WaitingForMembers'
  | 'AllMembersHealthy'
  | 'MembersUnhealthy'
  | 'MembershipUnknown'
  | 'NoSpace'
  | 'QuorumLost'
  | 'Lost';

type ConfigReason =
  | 'AllConfigured'
  | 'WaitingForConfig'
  | 'NoneRefused'
  | 'ConfigRejected'
  | 'ConfigRolledBack'
  | 'AllApplied'
  | 'Applying'
  | 'Rebooting'
  | 'WaitingForReboot'
  | 'Waiting'
  | 'ManifestRefused'
  | 'ManifestFailed'
  | 'UpToDate'
  | 'Outdated';

type UpgradeReason =
  | 'AllAtVersion'
  | 'VersionAhead'
  | 'Upgrading'
  | 'Locked'
  | 'Paused'
  | 'Aborted'
  | 'OutsideWindow'
  | 'DisruptionBudget'
  | 'RolledBack'
  | 'UpgradeTimedOut'
  | 'ComponentTimedOut'
  | 'ComponentRefused'
  | 'ImagesMissing'
  | 'DroppedApisInUse';

type BackupReason =
  | 'Fresh'
  | 'Due'
  | 'BackupMissed'
  | 'Drilled'
  | 'DrillFailed'
  | 'DrillSkipped'
  | 'Restoring'
  | 'AwaitsRelease'
  | 'Differs';

type AutoscalingReason =
  | 'AutoscalerRunning'
  | 'AutoscalerNotRunning'
  | 'ScalingHeld'
  | 'QuotaExceeded'
  | 'TenantSuspended'
  | 'NoCapacity'
  | 'ProviderIdConflict';

type MachineReason =
  | 'Exists'
  | 'NotMadeYet'
  | 'MachineGone'
  | 'AskedFor'
  | 'NotSeenYet'
  | 'NotTold'
  | 'Healthy'
  | 'Answers'
  | 'NoAnswer'
  | 'OtherMachineAnswers'
  | 'NotConfigured'
  | 'Running'
  | 'NotRunning'
  | 'StageUnknown'
  | 'ServicesHealthy'
  | 'ServicesUnhealthy'
  | 'NotEtcdMember'
  | 'MemberHealthy'
  | 'MemberUnhealthy'
  | 'Learner'
  | 'Leads'
  | 'Draining'
  | 'Stranded'
  | 'Wiping'
  | 'Returning'
  | 'StaticPodsReady'
  | 'StaticPodsNotReady'
  | 'NodeReady'
  | 'NodeNotReady'
  | 'TalosReady'
  | 'NotReady';
