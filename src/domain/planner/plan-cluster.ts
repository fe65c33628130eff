/** Composes the feature planners into one plan for a cluster: the next steps, its status, and what it waits for. */
import { counted } from '../shared/counted';
import { joinContributions, type ClusterPlan, type Contribution } from './model/cluster-plan';
import type { ClusterSnapshot } from './model/cluster-snapshot';
import type { ClusterStep } from './model/cluster-step';
import { chooseDisruption } from './disruption/choose-disruption';
import { DISRUPTIONS } from './disruption-table';
import { clusterConditions } from './status/cluster-conditions';
import { abandonLostMachines, sparingLostSite } from './moves/plan-abandonment';
import { awaitJournal } from './backups/await-journal';
import { withdrawOperatorRestore } from './backups/operator-restore';
import { dropEndedRestore, withholdRecovered } from './backups/platform-recovery';
import { limitRestore } from './backups/restore-limits';
import { withoutWaitingRestore } from './observe/etcd/waiting-restore';
import { hasOpenOutage } from './status/open-outage';
import { withoutDataLoss } from './observe/etcd/last-copy';
import { planAffiliateCleanup } from './membership/plan-affiliate-cleanup';
import { awaitFinalBackup } from './disruption/await-backup';
import { planBootstrap, skipBootstrapOnRemediated } from './provision/plan-bootstrap';
import { planBootstrapManifests } from './manifests/plan-bootstrap-manifests';
import { planCaRotation } from './config/plan-ca-rotation';
import { planServingCertificates } from './config/plan-serving-certificates';
import { planNodeCleanup } from './disruption/plan-node-cleanup';
import { planBlockEnd, planUncordon } from './disruption/plan-drain';
import { configsAfterGatewayPort, planGatewayPort } from './provision/plan-gateway-port';
import { planMachineConfigs } from './config/plan-machine-configs';
import { planMove } from './moves/plan-move';
import { planMachineSupply } from './provision/plan-machine-supply';
import { planManifests } from './manifests/plan-manifests';
import { planNodeReturn } from './remediation/plan-node-return';
import { withdrawSurvivorRestore } from './remediation/plan-pair-recovery';
import { planPowerChecks } from './remediation/plan-power-checks';
import { planRejoins } from './provision/plan-rejoin';
import { planSchematics } from './provision/plan-schematics';
import { planDepartures } from './departure/plan-departures';
import { planReturns } from './departure/plan-returns';
import { finalBackupProgress, planTeardown } from './teardown/plan-teardown';
import { projectMachines } from './status/project-machines';
import { freezePlan, withholdPlan } from './disruption/withhold-plan';
import { isTrue, hasHalted } from './status/condition-queries';
import { isConverged, isTooEarlyForService, pollsRemoval, stateOf } from './status/cluster-state';
import { summaryOf, explain } from './status/explain-plan';
import { IDLE_RESYNC_MS, requeueAfter, requeueDeletion, allowBackoff } from './status/requeue-timing';
import { awaitsHandshake } from './status/workload-network-condition';
import { progressOf } from './status/progress';
import { planSecrets } from './provision/plan-secrets';
import { explainNetworkPaths } from './status/network-paths';
import { judgeHealth } from './status/verdict/judge-health';
import { judgeWorkers } from './status/verdict/judge-workers';
import { planPoolNodes } from './autoscaling/plan-pool-nodes';
import { withholdSecrets } from './observe/changes/leaving-in-rotation';
import { findCheckedPool, planShrinkChecks } from './autoscaling/check-before-shrinking';
import { FRESH_MS } from './disruption/await-health-checks';
import { explainVolumes } from './status/volume-status';
import { withoutServiceLoss } from './disruption/without-service-loss';
import { withLongProbes } from './remediation/probe-before-reboot';
import { withUrgency } from './status/urgency';
import { withListedClaims } from './provision/await-claims';
import { awaitProviders } from './provision/await-providers';
import { hasUntriedPatches } from './observe/changes/open-trials';
import { stalledControllers } from './observe/health/observe-controllers';
import type { Explain } from './model/plan';
import type { Wait } from './model/wait';
import { diagnoseWaits } from './status/diagnose-waits';
import { describeLeftOut } from './status/describe-left-out';

/** A plan without its diagnosis. */
interface DraftPlan extends Omit<
  ClusterPlan,
  'stuck' | 'neededActions' | 'replacingSetIds' | 'verdict' | 'explain'
> {
  readonly explain: Omit<Explain, 'waiting'>;
  readonly waiting: readonly Wait[];
}

export function planCluster(snapshot: ClusterSnapshot): ClusterPlan {
  const isDeleting = snapshot.cluster.deleteRequestedAt !== undefined;
  const draft = isDeleting ? planDeletion(snapshot) : planActive(snapshot);
  const diagnosed = addDiagnosis(snapshot, draft);
  const held = applyHolds(snapshot, diagnosed);
  return withUrgency(snapshot, allowBackoff(snapshot, held));
}

function planActive(snapshot: ClusterSnapshot): DraftPlan {
  const planned = planFeatures(snapshot);
  const overriding = findOverridingStep(snapshot);
  const { steps, waiting } = sparingLostSite(snapshot, planned);
  const guarded = applyGuards(snapshot, overriding === undefined ? steps : [overriding]);
  return addStatus(snapshot, {
    steps: guarded.steps,
    waiting: [...guarded.waiting, ...awaitProviders(snapshot).waiting, ...waiting],
    refused: planned.refused,
  });
}

function planFeatures(snapshot: ClusterSnapshot): Contribution {
  // Request machines before generating the cluster's secrets, which takes seconds.
  return joinContributions([
    planPowerChecks(snapshot),
    planSchematics(snapshot),
    planMove(snapshot),
    planReturns(snapshot),
    planMachineSupply(snapshot),
    planGatewayPort(snapshot),
    planSecrets(snapshot),
    planRejoins(snapshot),
    planMachineConfigs(snapshot),
    planBootstrap(snapshot),
    planDepartures(snapshot),
    planUncordon(snapshot),
    planBlockEnd(snapshot),
    planNodeReturn(snapshot),
    planNodeCleanup(snapshot),
    planAffiliateCleanup(snapshot),
    planManifests(snapshot),
    planBootstrapManifests(snapshot),
    planCaRotation(snapshot),
    planPoolNodes(withoutWaitingRestore(snapshot)),
    planShrinkChecks(snapshot),
    planServingCertificates(snapshot),
    chooseDisruption(snapshot, snapshot.cluster.standby && snapshot.cluster.wasReady ? [] : DISRUPTIONS),
    explainNetworkPaths(snapshot),
    explainVolumes(snapshot),
  ]);
}

/** Each of these steps makes all other steps obsolete. */
function findOverridingStep(snapshot: ClusterSnapshot): ClusterStep | undefined {
  return (
    dropEndedRestore(snapshot) ??
    withdrawOperatorRestore(snapshot) ??
    withdrawSurvivorRestore(snapshot) ??
    limitRestore(snapshot) ??
    abandonLostMachines(snapshot)
  );
}

/** Drops the steps that must not run now, whichever feature planned them. */
function applyGuards(snapshot: ClusterSnapshot, planned: readonly ClusterStep[]): Contribution {
  let steps = configsAfterGatewayPort(snapshot, planned);
  steps = withoutDataLoss(snapshot, steps);
  steps = skipBootstrapOnRemediated(steps);
  steps = withholdSecrets(snapshot, steps);
  steps = withLongProbes(snapshot, steps);
  const serving = withListedClaims(snapshot, withoutServiceLoss(snapshot, { steps, waiting: [] }));
  const journalled = awaitJournal(snapshot, serving.steps);
  return { steps: journalled.steps, waiting: [...journalled.waiting, ...serving.waiting] };
}

function addStatus(snapshot: ClusterSnapshot, { steps, waiting, refused = [] }: Contribution): DraftPlan {
  const conditions = clusterConditions(snapshot);
  const state = isTooEarlyForService(snapshot, steps) ? 'Provisioning' : stateOf(snapshot, conditions);
  const complete =
    state === 'Ready' &&
    steps.every((one) => pollsRemoval(snapshot, one)) &&
    isConverged(snapshot, conditions);
  // A cluster is not idle while its upgrade is halted, because the failed machine may still recover.
  const isIdle =
    complete &&
    steps.length === 0 &&
    !hasHalted(conditions) &&
    waiting.length === 0 &&
    isTrue(conditions, 'DiscoveryClean') &&
    !needsFullProbes(snapshot);
  return {
    steps,
    conditions,
    state,
    explain: explain(summaryOf(state, conditions, waiting), steps, refused),
    waiting,
    requeueAfterMs: steps.length > 0 ? 0 : requeueAfter(snapshot, conditions, waiting),
    ...(isIdle && { watchedForMs: findCheckedPool(snapshot) ? FRESH_MS : IDLE_RESYNC_MS }),
    complete,
    leftOut: complete ? describeLeftOut(snapshot) : undefined,
    progress: progressOf(snapshot, conditions),
    machines: projectMachines(snapshot),
  };
}

/** The probes of an idle cluster only find faults, so they would miss the end of these. A standby has no alarm to keep it awake. */
const needsFullProbes = (snapshot: ClusterSnapshot): boolean =>
  stalledControllers(snapshot).length > 0 ||
  hasUntriedPatches(snapshot) ||
  hasOpenOutage(snapshot) ||
  awaitsHandshake(snapshot);

function planDeletion(snapshot: ClusterSnapshot): DraftPlan {
  const attempt = awaitFinalBackup(snapshot);
  const { waiting: backup, ...skipped } = attempt;
  const { progress, ...teardown } = planTeardown(snapshot, skipped);
  const abandon = abandonLostMachines(snapshot);
  const next =
    backup ??
    (abandon === undefined ? sparingLostSite(snapshot, teardown) : { steps: [abandon], waiting: [] });
  const { steps, waiting } = joinContributions([planPowerChecks(snapshot), next, awaitProviders(snapshot)]);
  const left = snapshot.machines.filter((m) => !m.gone).length;
  const message = `${counted(left, 'machine')} and ${counted(snapshot.requests.length, 'machine request')} left`;
  return {
    steps,
    conditions: [{ type: 'Ready', status: 'False', reason: 'Deleting', message }],
    state: 'Deleting',
    explain: explain(`being deleted: ${message}`, steps, []),
    waiting,
    requeueAfterMs: steps.length > 0 ? 0 : requeueDeletion(snapshot, backup !== undefined),
    complete: false,
    progress: [finalBackupProgress(attempt), ...progress],
    machines: projectMachines(snapshot),
  };
}

/** Adds the health verdict, what is stuck, and the commands that help. */
function addDiagnosis(
  snapshot: ClusterSnapshot,
  { waiting, watchedForMs, ...draft }: DraftPlan,
): ClusterPlan {
  const { waiting: described, ...diagnosis } = diagnoseWaits(snapshot, draft.conditions, waiting);
  const workers = judgeWorkers(snapshot);
  const health = judgeHealth(snapshot, draft.state);
  return {
    ...draft,
    ...diagnosis,
    // The probes of an idle cluster only find faults, so they would miss the end of an alarm.
    ...(watchedForMs !== undefined && health.alarm === undefined && { watchedForMs }),
    verdict: { ...health, ...(workers && { workers }) },
    explain: { ...draft.explain, waiting: described },
  };
}

/** Withholds the steps during a pause, during a freeze, and after a platform restore. */
function applyHolds(snapshot: ClusterSnapshot, plan: ClusterPlan): ClusterPlan {
  const { pause, freeze, recovery } = snapshot.cluster;
  let held = plan;
  if (pause !== undefined) {
    held = withholdPlan(held, pause);
  }
  if (freeze !== undefined) {
    held = freezePlan(held, freeze);
  }
  if (recovery !== undefined) {
    held = withholdRecovered(held, snapshot, recovery, plan.steps);
  }
  return held.steps.length < plan.steps.length ? { ...held, isWithheld: true } : held;
}
