/** Composes the feature planners into one plan for a cluster: the next steps, its status, and what it waits for. */
import { counted } from '../shared/counted';
import { joinContributions, type ClusterPlan } from './model/cluster-plan';
import type { ClusterSnapshot } from './model/cluster-snapshot';
import { chooseDisruption } from './disruption/choose-disruption';
import { DISRUPTIONS } from './disruption-table';
import { clusterConditions } from './status/cluster-conditions';
import { findStuck } from './status/find-stuck';
import { nameCommands } from './status/name-commands';
import { abandonLostMachines } from './backups/plan-abandonment';
import { awaitJournal } from './backups/await-journal';
import { withdrawOperatorRestore } from './backups/operator-restore';
import { dropEndedRestore, withholdRecovered } from './backups/platform-recovery';
import { withoutDataLoss } from './observe/last-copy';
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
import { planMove } from './membership/plan-move';
import { planMachineSupply } from './provision/plan-machine-supply';
import { planManifests } from './manifests/plan-manifests';
import { planNodeReturn } from './remediation/plan-node-return';
import { planPowerChecks } from './remediation/plan-power-checks';
import { planSchematics } from './provision/plan-schematics';
import { planSurplusTeardown } from './teardown/plan-surplus-teardown';
import { planTeardown } from './teardown/plan-teardown';
import { projectMachines } from './status/project-machines';
import { freezePlan, withholdPlan } from './disruption/withhold-plan';
import { isTrue, hasHalted } from './status/condition-queries';
import { stateOf, isConverged } from './status/cluster-state';
import { summaryOf, explain } from './status/explain-plan';
import { IDLE_RESYNC_MS, requeueAfter, requeueDeletion, allowBackoff } from './status/requeue-timing';
import { awaitsHandshake } from './status/workload-network-condition';
import { progressOf } from './status/progress';
import { planSecrets } from './provision/plan-secrets';
import { explainNetworkPaths } from './status/network-paths';
import { judgeHealth } from './status/verdict/judge-health';
import { judgeWorkers } from './status/verdict/judge-workers';
import { planPoolNodes } from './autoscaling/plan-pool-nodes';

export function planCluster(snapshot: ClusterSnapshot): ClusterPlan {
  const { name, deleteRequestedAt, pause, freeze, recovery } = snapshot.cluster;
  const found = deleteRequestedAt === undefined ? planActive(snapshot) : planDeletion(snapshot);
  const stuck = findStuck(snapshot, found.conditions);
  const workers = judgeWorkers(snapshot);
  const verdict = { ...judgeHealth(snapshot, found.state), ...(workers && { workers }) };
  const plan = {
    ...found,
    stuck,
    verdict,
    explain: nameCommands(found.explain, name, stuck, found.conditions),
  };
  const held = pause === undefined ? plan : withholdPlan(plan, pause);
  const frozen = freeze === undefined ? held : freezePlan(held, freeze);
  return allowBackoff(
    snapshot,
    recovery === undefined ? frozen : withholdRecovered(frozen, snapshot, recovery, found.steps),
  );
}

type PartialPlan = Omit<ClusterPlan, 'stuck' | 'verdict'>;

function planActive(snapshot: ClusterSnapshot): PartialPlan {
  // Request machines before generating the cluster's secrets, which takes seconds.
  const parts = [
    planPowerChecks(snapshot),
    planSchematics(snapshot),
    planMove(snapshot),
    planMachineSupply(snapshot),
    planGatewayPort(snapshot),
    planSecrets(snapshot),
    planMachineConfigs(snapshot),
    planBootstrap(snapshot),
    planSurplusTeardown(snapshot),
    planUncordon(snapshot),
    planBlockEnd(snapshot),
    planNodeReturn(snapshot),
    planNodeCleanup(snapshot),
    planAffiliateCleanup(snapshot),
    planManifests(snapshot),
    planBootstrapManifests(snapshot),
    planCaRotation(snapshot),
    planPoolNodes(snapshot),
    planServingCertificates(snapshot),
    chooseDisruption(snapshot, snapshot.cluster.standby && snapshot.cluster.wasReady ? [] : DISRUPTIONS),
    explainNetworkPaths(snapshot),
  ];
  // Each of these steps makes the other plans obsolete.
  const first =
    dropEndedRestore(snapshot) ?? withdrawOperatorRestore(snapshot) ?? abandonLostMachines(snapshot);
  const planned = first === undefined ? parts.flatMap((p) => p.steps) : [first];
  const { steps, waiting: unrecorded } = awaitJournal(
    snapshot,
    skipBootstrapOnRemediated(withoutDataLoss(snapshot, configsAfterGatewayPort(snapshot, planned))),
  );
  const waiting = [...unrecorded, ...parts.flatMap((p) => p.waiting)];
  const refused = parts.flatMap((p) => p.refused ?? []);
  const conditions = clusterConditions(snapshot);
  const state = stateOf(snapshot, conditions);
  const complete = state === 'Ready' && steps.length === 0 && isConverged(snapshot, conditions);
  // A cluster is not idle while its upgrade is halted, because the failed machine may still recover.
  const isIdle =
    complete &&
    !hasHalted(conditions) &&
    waiting.length === 0 &&
    isTrue(conditions, 'DiscoveryClean') &&
    !awaitsHandshake(snapshot);
  return {
    steps,
    conditions,
    state,
    explain: explain(summaryOf(state, conditions, waiting), steps, waiting, refused),
    requeueAfterMs: steps.length > 0 ? 0 : requeueAfter(snapshot, conditions, waiting),
    ...(isIdle && { watchedForMs: IDLE_RESYNC_MS }),
    complete,
    progress: progressOf(snapshot, conditions),
    machines: projectMachines(snapshot),
  };
}

function planDeletion(snapshot: ClusterSnapshot): PartialPlan {
  const { waiting: backup, ...skipped } = awaitFinalBackup(snapshot);
  const { progress, ...teardown } = planTeardown(snapshot, skipped);
  const abandon = abandonLostMachines(snapshot);
  const next = backup ?? (abandon === undefined ? teardown : { steps: [abandon], waiting: [] });
  const { steps, waiting } = joinContributions([planPowerChecks(snapshot), next]);
  const left = snapshot.machines.filter((m) => !m.gone).length;
  const message = `${counted(left, 'machine')} and ${counted(snapshot.requests.length, 'machine request')} left`;
  return {
    steps,
    conditions: [{ type: 'Ready', status: 'False', reason: 'Deleting', message }],
    state: 'Deleting',
    explain: explain(`being deleted: ${message}`, steps, waiting, []),
    requeueAfterMs: steps.length > 0 ? 0 : requeueDeletion(snapshot, backup !== undefined),
    complete: false,
    progress,
    machines: projectMachines(snapshot),
  };
}
