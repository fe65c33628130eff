/** Executes one planned step. All decisions belong in the planner. */
import { backupRequestTime } from '../../domain/backups/request-time';
import { wantsGatewayPort } from '../../domain/clusters/gateway-ports';
import type { ClusterStep, StepOf } from '../../domain/planner/model/cluster-step';
import { assertNever } from '../../domain/shared/assert-never';
import { DomainError } from '../../domain/shared/errors';
import type { Lease } from '../runtime/lease';
import {
  endRemediation,
  forgetRequest,
  leaveEtcd,
  rebuildFromSurvivor,
  rebuildOnSuccessor,
  refuseReplacement,
  remediate,
  removeMember,
  removeTraces,
} from './membership/execute-departure';
import { promoteLearner } from './membership/execute-promotion';
import {
  restartSystemWorkloads,
  advanceCaRotation,
  endCaRotation,
  recordKeyMilestone,
} from './config/execute-ca-rotation';
import { dropReplacedCas } from './config/drop-replaced-cas';
import { syncNodeCredentials } from './config/sync-node-credentials';
import { bootstrap } from './provision/execute-bootstrap';
import { applyConfig, rebootIntoConfig, recordFailedInstall } from './config/execute-config';
import { normal, oneLine } from './step-events';
import { abandonMachines, shutDownMachine } from './moves/execute-abandonment';
import { endConversion } from './moves/execute-conversion';
import { cleanAffiliates, deleteAffiliates, checkAffiliates } from './membership/execute-discovery';
import { deferDrain, drainNode, giveUpDrain, uncordonNode } from './disruption/execute-drain';
import { moveLease } from './disruption/execute-lease-move';
import { restartKubelet } from './remediation/execute-node-return';
import {
  endComponent,
  pullImages,
  upgradeComponent,
  upgradeKubeProxy,
} from './upgrades/execute-kubernetes-upgrade';
import { applyManifest, removeManifest } from './manifests/execute-manifest';
import { restoreNodeLocalDns } from './manifests/restore-node-local-dns';
import { recordBootstrapped, syncBootstrapManifests } from './manifests/execute-bootstrap-manifests';
import { createSecrets, abandonRestore, endRestore, recover } from './backups/execute-restore';
import {
  beginRestore,
  checkRestoreBackup,
  failRestore,
  postponeRestore,
  withdrawRestore,
} from './backups/prepare-restore';
import {
  endRequest,
  probeBeforeReboot,
  repairMachine,
  withdrawPowerCycle,
} from './remediation/execute-repair';
import { endConfigChange, revertPatches, rollBackConfig } from './config/execute-rollback';
import { runHealthChecks } from './upgrades/execute-health-checks';
import { resetMachine } from './teardown/execute-reset';
import { recordDeparture, returnToService } from './teardown/record-departure';
import { listClaims, recordLeft, recordLocalVolumes } from './teardown/record-local-volumes';
import { rebootsMachine, warnOfInstalledImage } from './upgrades/warn-of-installed-image';
import { endUpgrade, upgradeTalos } from './upgrades/execute-talos-upgrade';
import type { ClusterRows } from './cluster-rows';
import { withOperatorPatchHidden } from './config/hide-operator-patch';
import { firstIssuer, membersOf } from './config/machine-config-inputs';
import { findSet } from './step-target';
import { replaceImage } from './provision/replace-image';
import { outdatedSchematics } from './provision/wanted-image';
import { retryNodeTask } from './disruption/execute-node-cleanup';
import type { StepTools } from './step-tools';
import {
  beginEtcdUpkeep,
  compactEtcd,
  defragmentEtcd,
  disarmEtcdAlarm,
  endEtcdUpkeep,
} from './etcd/execute-etcd-upkeep';
import { approveServingCertificates } from './config/approve-serving-certificates';
import { syncPoolNodes } from './autoscaling/sync-pool-nodes';
import {
  beginUpgradeReplacement,
  endUpgradeReplacement,
  recordFailedChanges,
} from './upgrades/execute-upgrade-replacement';
import { endTalosRollback, rebootAfterRollback, rollBackTalos } from './upgrades/execute-talos-rollback';
import { rebootForRenewal } from './upgrades/execute-renewal';

export async function executeStep(
  ports: StepTools,
  step: ClusterStep,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { cluster } = rows;
  const tools = withOperatorPatchHidden(ports, cluster);
  const { store, secrets, now } = tools;
  if ('transition' in step && step.transition !== undefined) {
    await recordDeparture(tools, step, step.transition, rows, lease);
  }
  await warnBefore(tools, step, rows, lease);
  switch (step.type) {
    case 'CreateSecrets':
      return createSecrets(tools, rows);
    case 'AssignGatewayPort': {
      const { issuer = firstIssuer(cluster, tools.settings) } = cluster;
      const range = wantsGatewayPort(cluster, membersOf(rows)) ? tools.settings.clusterPorts : undefined;
      return store.assignGatewayPort(lease, { range, issuer, at: now() });
    }
    case 'RegisterSchematic':
      return registerSchematic(tools, step, rows, lease);
    case 'CreateRequestSet':
      return store.createRequestSet(lease, cluster, findSet(rows, step.setId));
    case 'ResizeRequestSet':
      return store.resizeRequestSet(lease, step.requestSetId, step.replicas, step.shape);
    case 'AdvanceMove':
      return store.advanceMove(lease, cluster, step, now());
    case 'EndConversion':
      return endConversion(tools, step, rows, lease);
    case 'TimeMove':
      return store.timeMove(lease, cluster, step.isHeld ? undefined : now());
    case 'ReissueRequest':
      return store.reissueRequest(lease, cluster, findSet(rows, step.setId), { ...step, at: now() });
    case 'ShutDownMachine':
      return shutDownMachine(tools, step, rows, lease);
    case 'AbandonMachines':
      return abandonMachines(tools, step, rows, lease);
    case 'CreateRequests':
      return store.createRequests(lease, cluster, findSet(rows, step.setId), step);
    case 'AllocateMachine':
      return store.allocateMachine(lease, cluster, step.machineId, step.setId, step.hostname);
    case 'ApplyConfig':
      return applyConfig(tools, step, rows, lease);
    case 'ForgetPreviousConfig':
      return tools.store.changeMachine(lease, step.machineId, { verifiedChange: null });
    case 'MoveLease':
      return moveLease(tools, step, rows, lease);
    case 'EndConfigChange':
      return endConfigChange(tools, step, rows, lease);
    case 'RollBackConfig':
      return rollBackConfig(tools, step, rows, lease);
    case 'RevertPatches':
      return revertPatches(tools, step, rows, lease);
    case 'RecordFailedInstall':
      return recordFailedInstall(tools, step, rows, lease);
    case 'RejoinMachine': {
      const message = `${step.target}: ${step.because}; restarting the machine for another attempt`;
      return store
        .withEvent({ type: 'Warning', reason: 'RetryingInstall', message })
        .askRejoin(lease, step.requestId, now());
    }
    case 'ReplaceImage':
      return replaceImage(tools, step, rows, lease);
    case 'PinBootstrap':
      return store.pinBootstrap(lease, cluster.id, step.machineId, step.insteadOf, now());
    case 'Bootstrap':
      return bootstrap(tools, step.machineId, rows, lease);
    case 'Recover':
      return recover(tools, step, rows, lease);
    case 'AskForBackup':
      return store.askForBackup(
        lease,
        cluster,
        step.occasion,
        backupRequestTime(now(), cluster.backup?.newest?.takenAt),
        step,
      );
    case 'CheckRestoreBackup':
      return checkRestoreBackup(tools, rows, lease);
    case 'PostponeRestore':
      return postponeRestore(tools, step, rows, lease);
    case 'FailRestore':
      return failRestore(tools, step, rows, lease);
    case 'BeginRestore':
      return beginRestore(tools, step, rows, lease);
    case 'EndRestore':
      return endRestore(tools, step, rows, lease);
    case 'AbandonRestore':
      return abandonRestore(tools, step, rows, lease);
    case 'WithdrawRestore':
      return withdrawRestore(tools, step, rows, lease);
    case 'RecordBootstrapped':
      return recordBootstrapped(tools, rows, lease);
    case 'BeginCaRotation':
      return store.beginCaRotation(lease, cluster, step.scope);
    case 'RecordWorkersSwitched':
      return store.recordRotationProgress(lease, { workersSwitched: true });
    case 'RecordKeyMilestone':
      return recordKeyMilestone(tools, step, lease);
    case 'RecordLeavingRecipients':
      return store.recordRotationProgress(lease, { leavingRecipients: step.hostnames });
    case 'SyncNodeCredentials':
      return syncNodeCredentials(tools, step, rows, lease);
    case 'DropReplacedCas':
      return dropReplacedCas(tools, step, rows, lease);
    case 'TurnAuthorities':
      return advanceCaRotation(tools, step, rows, lease);
    case 'RestartSystemWorkloads':
      return restartSystemWorkloads(tools, step, rows, lease);
    case 'EndCaRotation':
      return endCaRotation(tools, rows, lease);
    case 'BeginTeardown':
      return store.changeCluster(lease, { teardownStartedAt: now() });
    case 'RequestDeprovision':
      return store.requestDeprovision(lease, step.requestId, now(), step.approvedAt);
    case 'MarkRemoval':
      return store.markRemoval(lease, step.machineId, now());
    case 'MarkStrays':
      return store.markStrays(lease, cluster.id, step.memberIds, now());
    case 'LeaveEtcd':
      return leaveEtcd(tools, step, rows, lease);
    case 'RemoveMember':
      return removeMember(tools, step, rows, lease);
    case 'RecordLeft':
      return recordLeft(tools, step, rows, lease);
    case 'BeginEtcdUpkeep':
      return beginEtcdUpkeep(tools, step, rows, lease);
    case 'PromoteLearner':
      return promoteLearner(tools, step, rows);
    case 'CompactEtcd':
      return compactEtcd(tools, step, rows, lease);
    case 'DefragmentEtcd':
      return defragmentEtcd(tools, step, rows, lease);
    case 'DisarmEtcdAlarm':
      return disarmEtcdAlarm(tools, step, rows, lease);
    case 'EndEtcdUpkeep':
      return endEtcdUpkeep(tools, step, rows, lease);
    case 'CheckPower':
      return store.checkPower(lease, step.requestId, now());
    case 'ProbeMachine':
      return probeBeforeReboot(tools, step, rows, lease);
    case 'RepairMachine':
      return repairMachine(tools, step, rows, lease);
    case 'RenewPowerCycle':
      return store.renewPowerCycle(lease, step.requestId, step.checkedAt);
    case 'WithdrawPowerCycle':
      return withdrawPowerCycle(tools, step, rows, lease);
    case 'EndRequest':
      return endRequest(tools, step, rows, lease);
    case 'CancelRebuild':
      return store
        .withEvent(normal('RebuildCancelled', `${step.target} is running again; the cluster keeps its data`))
        .cancelRebuild(lease, cluster, now());
    case 'Remediate':
      return remediate(tools, step, rows, lease);
    case 'RebuildFromSurvivor':
      return rebuildFromSurvivor(tools, step, rows, lease);
    case 'RebuildOnSuccessor':
      return rebuildOnSuccessor(tools, step, rows, lease);
    case 'RefuseReplacement':
      return refuseReplacement(tools, step, rows, lease);
    case 'EndRemediation':
      return endRemediation(tools, step, lease);
    case 'DrainNode':
      return drainNode(tools, step, rows, lease);
    case 'DeferDrain':
      return deferDrain(tools, step, lease);
    case 'EndBlockedDrain':
      return store.changeCluster(lease, { blockedDrain: null });
    case 'GiveUpDrain':
      return giveUpDrain(tools, step, rows, lease);
    case 'UncordonNode':
      return uncordonNode(tools, step, rows, lease);
    case 'RestartKubelet':
      return restartKubelet(tools, step, rows, lease);
    case 'CleanUpNode':
      return retryNodeTask(tools, step, rows, lease);
    case 'RemoveTraces':
      return removeTraces(tools, step, rows, lease);
    case 'ListClaims':
      return listClaims(tools, step, rows, lease);
    // These steps are only their transitions.
    case 'RecordDeparture':
    case 'WithdrawRemoval':
      return;
    case 'ReturnToService':
      return returnToService(tools, step, rows, lease);
    case 'ResetMachine':
      return resetMachine(tools, step.machineId, rows, lease);
    case 'UpgradeTalos':
      return upgradeTalos(tools, step, rows, lease);
    case 'RollBackTalos':
      return rollBackTalos(tools, step, rows, lease);
    case 'RebootAfterRollback':
      return rebootAfterRollback(tools, step, rows, lease);
    case 'EndTalosRollback':
      return endTalosRollback(tools, step, rows, lease);
    case 'BeginUpgradeReplacement':
      return beginUpgradeReplacement(tools, step, lease);
    case 'EndUpgradeReplacement':
      return endUpgradeReplacement(tools, step, lease);
    case 'GiveUpSuccessor':
    case 'RecordFailedChanges':
      return recordFailedChanges(tools, step, lease);
    case 'RebootForRenewal':
      return rebootForRenewal(tools, step, rows, lease);
    case 'RebootIntoConfig':
      return rebootIntoConfig(tools, step, rows, lease);
    case 'EndUpgrade':
      return endUpgrade(tools, step, rows, lease);
    case 'RunHealthChecks':
      return runHealthChecks(tools, step, rows, lease);
    case 'PullImages':
      return pullImages(tools, step, rows, lease);
    case 'UpgradeComponent':
      return upgradeComponent(tools, step, rows, lease);
    case 'UpgradeKubeProxy':
      return upgradeKubeProxy(tools, step, rows, lease);
    case 'EndComponent':
      return endComponent(tools, step, rows, lease);
    case 'OpenGate':
      return store.openGate(lease, step.requestId, step.reason, now());
    case 'ForgetRequest':
      return forgetRequest(tools, step, lease);
    case 'ReleaseMachine':
      return store.releaseMachine(lease, step.machineId);
    case 'ForgetMachineSet':
      return store.forgetMachineSet(lease, step.setId);
    case 'ApplyManifest':
      return applyManifest(tools, step, rows, lease);
    case 'RemoveManifest':
      return removeManifest(tools, step, rows, lease);
    case 'ApproveServingCertificates':
      return approveServingCertificates(tools, step, rows, lease);
    case 'SyncPoolNodes':
      return syncPoolNodes(tools, step, rows, lease);
    case 'RestoreNodeLocalDns':
      return restoreNodeLocalDns(tools, step, rows, lease);
    case 'SyncBootstrapManifests':
      return syncBootstrapManifests(tools, step, rows, lease);
    case 'LookAtAffiliates':
      return checkAffiliates(tools, rows, lease);
    case 'DeleteAffiliates':
      return deleteAffiliates(tools, step, rows, lease);
    case 'CleanAffiliates':
      return cleanAffiliates(tools, rows, lease);
    case 'DeleteCluster':
      await secrets.destroy(cluster.id);
      return store.deleteCluster(lease, cluster);
    default:
      return assertNever(step);
  }
}

/** Records what the step skips or destroys, and an installed image that it starts. */
async function warnBefore(
  tools: StepTools,
  step: ClusterStep,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store } = tools;
  if ('skippedBackup' in step && step.skippedBackup !== undefined) {
    await store.recordEvent(lease, { type: 'Warning', reason: 'BackupSkipped', message: step.skippedBackup });
  }
  if ('skippedDrain' in step && step.skippedDrain !== undefined) {
    await store.recordEvent(lease, { type: 'Warning', reason: 'DrainSkipped', message: step.skippedDrain });
  }
  if ('machineId' in step && rebootsMachine(step, rows)) {
    await warnOfInstalledImage(tools, step, rows, lease);
  }
  if ('wipes' in step && step.wipes !== undefined) {
    await recordLocalVolumes(tools, step.wipes, rows, lease);
  }
}

/** Registers a schematic. An Image Factory error is recorded, not thrown, so only the work that needs the image waits. */
async function registerSchematic(
  { store, schematics, now, settings }: StepTools,
  { key, text }: StepOf<'RegisterSchematic'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const answer = await schematics.register(text).then(
    (id) => ({ id }),
    (error: unknown) => {
      if (!(error instanceof DomainError)) {
        throw error;
      }
      return { failure: { at: now(), message: oneLine(error.message) } };
    },
  );
  const outdated = outdatedSchematics(rows, settings.imageFactory);
  await store.recordSchematic(lease, rows.cluster.id, { [key]: answer }, outdated);
}
