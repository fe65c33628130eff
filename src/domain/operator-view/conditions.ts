/**
 * What platform operators read of a tenant's cluster without a support session. No text in this folder names the
 * tenant's pods, namespaces, budgets, manifests, webhooks, health checks, patches, users or reasons. A stored text is
 * shown only if its typed reason says that it has no such name.
 */
import type { ConditionDraft } from '../shared/condition';
import type { ConditionReason, ConditionType } from '../shared/condition-names';
import { displayLabel } from '../shared/display-labels';

const UPGRADE_REASONS: readonly ConditionReason[] = [
  'AllAtVersion',
  'NotSeenYet',
  'NotReconciled',
  'VersionAhead',
  'Upgrading',
  'Locked',
  'OutsideWindow',
  'RolledBack',
  'UpgradeTimedOut',
  'Withdrawn',
  'ComponentTimedOut',
  'ComponentRefused',
  'ImagesMissing',
];

/** The reasons with which operators read a condition's own message. */
const SHOWN_REASONS: Readonly<Record<ConditionType, 'all' | readonly ConditionReason[]>> = {
  Ready: 'all',
  Available: 'all',
  Reconciling: [],
  Paused: [],
  MachinesProvisioned: 'all',
  // It lists the problems of all machines, and one of them may be a replacement with its reason.
  MachinesHealthy: ['NoneUnhealthy', 'NotSeenYet', 'Remediating'],
  VolumesReady: 'all',
  ConfigAccepted: ['NoneRefused'],
  ConfigApplied: 'all',
  // Talos's errors can quote a patch, also while the config is being rolled back.
  ConfigUpToDate: [
    'AllApplied',
    'NoControlPlane',
    'NotSeenYet',
    'Rebooting',
    'WaitingForReboot',
    'OutsideWindow',
    'Locked',
  ],
  Bootstrapped: 'all',
  EtcdHealthy: 'all',
  APIServerAvailable: 'all',
  ControlPlaneReady: 'all',
  ControlPlaneSized: 'all',
  ControlPlaneRenewed: 'all',
  WorkersReady: 'all',
  WorkersHaveDiskSpace: 'all',
  Autoscaling: ['AutoscalerRunning', 'AutoscalerNotRunning', 'QuotaExceeded', 'NoCapacity'],
  KonnectivityReady: ['AgentsConnected'],
  KonnectivityUpToDate: ['UpToDate', 'OutsideWindow'],
  WorkloadNetworkReady: 'all',
  DirectRoutesReady: ['RoutesUp', 'PeersDown', 'NotSeenYet'],
  LeadersElected: ['LeaseExpired'],
  WebhooksSafe: [],
  TalosUpToDate: UPGRADE_REASONS,
  KubernetesUpToDate: UPGRADE_REASONS,
  BootstrapManifestsUpToDate: ['OutsideWindow'],
  ManifestsApplied: [],
  DiscoveryClean: 'all',
  BackedUp: 'all',
  BackupsRestore: 'all',
  AuthoritiesReplaced: [],
  // The differences name manifests and their objects.
  MatchesItsRecords: ['AwaitsRelease'],

  Exists: 'all',
  TalosAnswers: 'all',
  Running: 'all',
  ServicesHealthy: 'all',
  ServicesStarted: 'all',
  EtcdMemberHealthy: 'all',
  EtcdLeader: 'all',
  Departure: 'all',
  UpgradeInstalled: 'all',
  StaticPodsReady: 'all',
  APIServerReady: 'all',
  NodeReady: 'all',
  TalosReady: 'all',
};

/** Every other reason is put into words as it is. */
const REASON_TEXTS: Readonly<Partial<Record<ConditionReason, string>>> = {
  ReconcileFailing: 'reconciliation failed and is being retried; see the server log',
  PausedOnRequest: 'the cluster is paused',
  Paused: 'the rollout was paused by the tenant',
  Aborted: 'the rollout was aborted by the tenant',
  DisruptionBudget: "a PodDisruptionBudget blocks the platform's maintenance",
  DroppedApisInUse: 'clients still use APIs that the new Kubernetes version removes',
  Applying: 'a change is being applied',
  ConfigRejected: 'a machine rejected its config',
  ConfigRolledBack: "a machine's config was rolled back",
  ManifestRefused: 'the Kubernetes API refuses a manifest',
  ManifestFailed: 'a manifest could not be applied',
  BlockedByWebhook: "an admission webhook blocks the controllers' leases",
  WebhookCanBlock: 'an admission webhook can block system components',
  AgentsDisconnected: 'konnectivity agents are disconnected',
  AskedFor: "a machine's replacement was requested",
  Remediating: 'a machine is being replaced',
  Differs:
    'the cluster does not match the restored records; "quorate-admin platform clusters" lists the differences',
};

export const NEEDS_SESSION = 'details need a support session';

/** Stands in for a message that operators may not read. */
export const describeReason = (reason: string): string =>
  REASON_TEXTS[reason as ConditionReason] ?? displayLabel(reason);

export function conditionForOperators<C extends ConditionDraft>(condition: C): C {
  const { type, reason } = condition;
  // Another release may have stored a type that this one does not know.
  const shown = Object.hasOwn(SHOWN_REASONS, type) ? SHOWN_REASONS[type] : [];
  const isShown = shown === 'all' || shown.includes(reason);
  return isShown ? condition : { ...condition, message: describeReason(reason) };
}
