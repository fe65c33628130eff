import { ROTATION_PHASES } from '../../../domain/machine-config/secrets/rotate-cas';
import type { RotationScope } from '../../../domain/machine-config/secrets/secrets-bundle';
import type { CredentialRecord } from '../../../domain/rotation/credential-record';
import type { RemediationOutcome, StepOf } from '../../../domain/planner/model/cluster-step';
import type { MachineSetView } from '../../../domain/planner/model/cluster-snapshot';
import type { ConditionDraft } from '../../../domain/shared/condition';
import type { MachineShape } from '../../../domain/sizes/size-tiers';
import type { Repair } from '../../../domain/machines/repair';
import type { ClusterRow, ClusterRows, MachineRow } from '../../../reconcile/cluster/cluster-rows';
import type {
  Abandonment,
  BackupTerms,
  Rebuild,
  ClusterStateRepository,
  AppliedConfig,
  EndedRestore,
  GatewayPortRequest,
  KnownBackup,
  KubernetesChange,
  Reissue,
  RemediationStart,
  RequestEnd,
  RestoreError,
  RestoreRefusal,
  SeenFacts,
  StatusWrite,
} from '../../../reconcile/cluster/cluster-state.repository';
import type { BackupReason } from '../../../reconcile/backup/backup-schedule.repository';
import type { Lease } from '../../../reconcile/runtime/lease';
import { allocateMachine, pinBootstrap, recordMembershipChange, resizeRequestSet } from './write-membership';
import { addRequests, addRequestSet } from '../provision/add-machine-requests';
import { abandonMachines } from '../provision/abandon-machines';
import { askRejoin } from '../provision/ask-rejoin';
import { advanceMove, timeMove } from '../provision/advance-move';
import { endConversion } from '../provision/end-conversion';
import { reissueRequest } from '../provision/reissue-request';
import { assignGatewayPort } from '../provision/assign-gateway-port';
import { withQuotas } from '../provision/read-machine-quotas';
import { rowsOf } from '../../../database/statements/read-cluster-state';
import {
  deleteClusterRows,
  markMachine,
  markStrays,
  putClusterCondition,
  recordEvent,
  endRequest,
  forgetMachineSetRows,
} from '../../../database/statements/write-cluster-state';
import { keepGoodPatches } from '../../../database/statements/write-cluster-parts';
import { writeClusterStatus, writeMachineFacts } from './fenced-statements';
import { MachineRemovalWrites } from './machine-removal-writes';
import { writeKubernetes } from '../upgrades/machine-kubernetes-statements';
import { writeUpgradeEnd } from '../upgrades/write-upgrade-end';
import {
  putManifest,
  putNodeTask,
  putSchematic,
  putCredentials,
  putRotationProgress,
} from './put-cluster-records';
import { readClusterRecords } from '../../../database/statements/read-cluster-records';
import { json } from '../../../database/statements/json-columns';
import {
  abandonRestore,
  askForBackup,
  beginRestore,
  dropRestore,
  endRestore,
  postponeRestore,
  recordRestoreTransfer,
  refuseRestore,
  replaceRestore,
  restoreOlder,
} from '../../../database/statements/write-restore';
import { writeEtcdUpkeep } from '../../../database/statements/write-etcd-upkeep';
import type { TransferProgress } from '../../../domain/backups/transfer-progress';
import {
  cancelRebuild,
  rebuildFromSurvivor,
  recordRepair,
  remediate,
  renewPowerCycle,
  requestPower,
  withdrawPowerCycle,
} from '../remediation/write-remediation';
import { recordUsage } from '../usage/record-usage';
import { withProviderRoom } from '../provision/read-provider-room';
import { withWorkingRelease } from '../upgrades/read-working-release';
import type { BootstrapManifests } from '../../../domain/planner/model/stored/bootstrap';
import type { EtcdUpkeep, MembershipChange } from '../../../domain/planner/model/stored/etcd';
import type { NodeTask } from '../../../domain/planner/model/stored/nodes';
import type { RotationProgress } from '../../../domain/planner/model/stored/secrets';
import type { SentUpgrade } from '../../../domain/planner/model/stored/machine-upgrade';
import type { ManifestRecord } from '../../../domain/planner/model/stored/manifests';
import type { RestoreView } from '../../../domain/planner/model/stored/backups';
import { writeUpgradeStart } from '../upgrades/write-upgrade-start';
import type { EventDraft } from '../../../domain/shared/event-draft';

export class PrismaClusterStateRepository extends MachineRemovalWrites {
  withEvent(event: EventDraft): ClusterStateRepository {
    return new PrismaClusterStateRepository(this.prisma, this.fenced, event);
  }

  async load(clusterId: string): Promise<ClusterRows | undefined> {
    const records = await readClusterRecords(this.prisma, clusterId);
    const rows = records && (await withWorkingRelease(this.prisma, rowsOf(records)));
    return rows && withProviderRoom(this.prisma, await withQuotas(this.prisma, rows));
  }

  writeFacts(lease: Lease, seen: readonly SeenFacts[]): Promise<void> {
    return writeMachineFacts(this.prisma, lease, seen);
  }

  putCondition(lease: Lease, draft: ConditionDraft, at: Date): Promise<void> {
    return this.write(lease, (tx) => putClusterCondition(tx, lease, draft, at));
  }

  /** Whatever opens or ends a usage period also changes the cluster's status. */
  async writeStatus(lease: Lease, status: StatusWrite): Promise<void> {
    await writeClusterStatus(this.prisma, lease, status);
    await recordUsage(this.prisma, lease.id);
  }

  keepGoodPatches(lease: Lease): Promise<void> {
    return this.write(lease, (tx) => keepGoodPatches(tx, lease.id));
  }

  assignGatewayPort(lease: Lease, request: GatewayPortRequest): Promise<void> {
    return this.write(lease, (tx) => assignGatewayPort(tx, lease, request));
  }

  createRequestSet(lease: Lease, cluster: ClusterRow, set: MachineSetView): Promise<void> {
    return this.write(lease, (tx) => addRequestSet(tx, cluster, set));
  }

  resizeRequestSet(lease: Lease, requestSetId: string, replicas: number, shape: MachineShape): Promise<void> {
    return this.write(lease, (tx) => resizeRequestSet(tx, requestSetId, replicas, shape));
  }

  abandonMachines(lease: Lease, cluster: ClusterRow, abandonment: Abandonment): Promise<void> {
    return this.write(lease, (tx) => abandonMachines(tx, cluster, abandonment));
  }

  advanceMove(lease: Lease, cluster: ClusterRow, step: StepOf<'AdvanceMove'>, at: Date): Promise<void> {
    return this.write(lease, (tx) => advanceMove(tx, cluster, step, at));
  }

  endConversion(lease: Lease, clusterId: string, convertedAt: Date | undefined): Promise<void> {
    return this.write(lease, (tx) => endConversion(tx, clusterId, convertedAt));
  }

  timeMove(lease: Lease, cluster: ClusterRow, since: Date | undefined): Promise<void> {
    return this.write(lease, (tx) => timeMove(tx, cluster, since));
  }

  reissueRequest(lease: Lease, cluster: ClusterRow, set: MachineSetView, reissue: Reissue): Promise<void> {
    return this.write(lease, (tx) => reissueRequest(tx, cluster, set, reissue));
  }

  createRequests(
    lease: Lease,
    cluster: ClusterRow,
    set: MachineSetView,
    { alive, surge, isOptional }: Pick<StepOf<'CreateRequests'>, 'alive' | 'surge' | 'isOptional'>,
  ): Promise<void> {
    return this.write(lease, (tx) => addRequests(tx, cluster, set, alive, { surge, isOptional }));
  }

  allocateMachine(
    lease: Lease,
    cluster: ClusterRow,
    machineId: string,
    machineSetId: string,
    hostname: string,
  ): Promise<void> {
    return this.write(lease, (tx) => allocateMachine(tx, cluster, machineId, machineSetId, hostname));
  }

  /** Records a machine's applied config, and clears any earlier reset: the machine must now be wiped again. */
  recordConfig(lease: Lease, machineId: string, config: AppliedConfig): Promise<void> {
    return this.changeMachine(lease, machineId, { ...config, resetSentAt: null, resetAttempts: null });
  }

  pinBootstrap(
    lease: Lease,
    id: string,
    machineId: string,
    insteadOf: string | null,
    at: Date,
  ): Promise<void> {
    return this.write(lease, (tx) => pinBootstrap(tx, id, machineId, insteadOf, at));
  }

  recordBootstrapped(lease: Lease, id: string, at: Date, made?: BootstrapManifests): Promise<void> {
    const data = { bootstrappedAt: at, ...(made && { bootstrapManifests: json(made) }) };
    return this.write(lease, (tx) => tx.cluster.updateMany({ where: { id, bootstrappedAt: null }, data }));
  }

  askForBackup(
    lease: Lease,
    cluster: ClusterRow,
    reason: BackupReason,
    at: Date,
    terms?: BackupTerms,
  ): Promise<void> {
    return this.write(lease, (tx) => askForBackup(tx, cluster, reason, at, terms));
  }

  recordRestore(lease: Lease, cluster: ClusterRow, restore: RestoreView): Promise<void> {
    return this.write(lease, (tx) => replaceRestore(tx, cluster, restore));
  }

  recordRestoreTransfer(lease: Lease, cluster: ClusterRow, progress: TransferProgress | null): Promise<void> {
    return this.write(lease, (tx) => recordRestoreTransfer(tx, cluster, progress));
  }

  postponeRestore(lease: Lease, cluster: ClusterRow, at: Date): Promise<void> {
    return this.write(lease, (tx) => postponeRestore(tx, cluster, at));
  }

  dropRestore(lease: Lease, cluster: ClusterRow, error: RestoreError): Promise<void> {
    return this.write(lease, (tx) => dropRestore(tx, cluster, error));
  }

  beginRestore(lease: Lease, rows: ClusterRows, at: Date, keptRequestIds: readonly string[]): Promise<void> {
    return this.write(lease, (tx) => beginRestore(tx, rows, at, keptRequestIds));
  }

  endRestore(lease: Lease, cluster: ClusterRow, lastRestore: EndedRestore): Promise<void> {
    return this.write(lease, (tx) => endRestore(tx, cluster, lastRestore));
  }

  abandonRestore(lease: Lease, cluster: ClusterRow, message: string, bootstrappedAt: Date): Promise<void> {
    return this.write(lease, (tx) => abandonRestore(tx, cluster, message, bootstrappedAt));
  }

  beginCaRotation(lease: Lease, cluster: ClusterRow, scope: RotationScope): Promise<void> {
    const { caRotation, secretsRevision, credentials } = cluster;
    return this.changeCluster(lease, {
      caRotation: { ...caRotation, scope, toRevision: secretsRevision + ROTATION_PHASES },
      credentials: { crossSignedFrom: secretsRevision + 1, ...credentials },
    });
  }

  recordRotationProgress(lease: Lease, progress: RotationProgress): Promise<void> {
    return this.write(lease, (tx) => putRotationProgress(tx, lease.id, progress));
  }

  recordCredentials(lease: Lease, change: CredentialRecord): Promise<void> {
    return this.write(lease, (tx) => putCredentials(tx, lease.id, change));
  }

  endCaRotation(lease: Lease, { credentials }: ClusterRow, rotationResult: string): Promise<void> {
    return this.changeCluster(lease, {
      caRotation: null,
      credentials: { ...credentials, rotationResult },
    });
  }

  refuseRestore(lease: Lease, cluster: ClusterRow, refusal: RestoreRefusal): Promise<void> {
    return this.write(lease, (tx) => refuseRestore(tx, cluster, refusal));
  }

  restoreOlder(lease: Lease, cluster: ClusterRow, broken: string, older: KnownBackup): Promise<void> {
    return this.write(lease, (tx) => restoreOlder(tx, cluster, broken, older));
  }

  recordEtcdUpkeep(lease: Lease, cluster: ClusterRow, round: EtcdUpkeep): Promise<void> {
    return this.write(lease, (tx) => writeEtcdUpkeep(tx, cluster, round));
  }

  markRemoval(lease: Lease, machineId: string, at: Date): Promise<void> {
    return this.write(lease, (tx) => markMachine(tx, lease.id, machineId, 'requestedAt', at));
  }

  recordLeft(lease: Lease, machineId: string, at: Date, keepsVolumes: boolean): Promise<void> {
    return this.write(lease, async (tx) => {
      await markMachine(tx, lease.id, machineId, 'leftAt', at);
      if (keepsVolumes) {
        await markMachine(tx, lease.id, machineId, 'volumesKeptAt', at);
      }
    });
  }

  markStrays(lease: Lease, clusterId: string, memberIds: readonly string[], at: Date): Promise<void> {
    return this.write(lease, (tx) => markStrays(tx, clusterId, memberIds, at));
  }

  recordMembershipChange(
    lease: Lease,
    id: string,
    change: MembershipChange,
    leaving?: string,
  ): Promise<void> {
    return this.write(lease, (tx) => recordMembershipChange(tx, id, change, leaving));
  }

  askRejoin(lease: Lease, requestId: string, at: Date): Promise<void> {
    return this.write(lease, (tx) => askRejoin(tx, requestId, at));
  }

  checkPower(lease: Lease, requestId: string, at: Date): Promise<void> {
    return this.write(lease, (tx) => requestPower(tx, requestId, 'status', at));
  }

  recordRepair(lease: Lease, machine: MachineRow, repair: Repair, checkedAt: Date): Promise<void> {
    return this.write(lease, (tx) => recordRepair(tx, lease.id, machine, repair, checkedAt));
  }

  renewPowerCycle(lease: Lease, requestId: string, checkedAt: Date): Promise<void> {
    return this.write(lease, (tx) => renewPowerCycle(tx, requestId, checkedAt));
  }

  withdrawPowerCycle(lease: Lease, machine: MachineRow): Promise<void> {
    return this.write(lease, (tx) => withdrawPowerCycle(tx, lease.id, machine));
  }

  remediate(lease: Lease, cluster: ClusterRow, set: MachineSetView, start: RemediationStart): Promise<void> {
    return this.write(lease, (tx) => remediate(tx, cluster, set, start));
  }

  rebuildFromSurvivor(lease: Lease, cluster: ClusterRow, rebuild: Rebuild): Promise<void> {
    return this.write(lease, (tx) => rebuildFromSurvivor(tx, cluster, rebuild));
  }

  cancelRebuild(lease: Lease, cluster: ClusterRow, at: Date): Promise<void> {
    return this.write(lease, (tx) => cancelRebuild(tx, cluster, at));
  }

  endRequest(lease: Lease, cluster: ClusterRow, end: RequestEnd): Promise<void> {
    return this.write(lease, (tx) => endRequest(tx, cluster, end));
  }

  endRemediation(lease: Lease, id: string, outcome: RemediationOutcome, endedAt: Date): Promise<void> {
    return this.write(lease, (tx) =>
      tx.remediation.updateMany({ where: { id, endedAt: null }, data: { outcome, endedAt } }),
    );
  }

  recordSchematic(
    lease: Lease,
    clusterId: string,
    answer: ClusterRow['schematics'],
    outdated: readonly string[],
  ): Promise<void> {
    return this.write(lease, (tx) => putSchematic(tx, clusterId, answer, outdated));
  }

  recordManifest(lease: Lease, clusterId: string, name: string, record?: ManifestRecord): Promise<void> {
    return this.write(lease, (tx) => putManifest(tx, clusterId, name, record));
  }

  recordNodeTask(lease: Lease, node: string, task?: NodeTask): Promise<void> {
    return this.write(lease, (tx) => putNodeTask(tx, lease.id, node, task));
  }

  recordUpgradeStart(
    lease: Lease,
    cluster: ClusterRow,
    machineId: string,
    upgrade: SentUpgrade,
  ): Promise<void> {
    return this.write(lease, (tx) => writeUpgradeStart(tx, cluster, machineId, upgrade));
  }

  recordUpgradeEnd(lease: Lease, machineId: string, failure: SentUpgrade['failure'] | null): Promise<void> {
    return this.write(lease, (tx) => writeUpgradeEnd(tx, lease.id, machineId, failure));
  }

  recordKubernetes(lease: Lease, machineId: string, change: KubernetesChange, asked?: string): Promise<void> {
    return this.write(lease, (tx) => writeKubernetes(tx, lease.id, machineId, change, asked));
  }

  forgetMachineSet(lease: Lease, machineSetId: string): Promise<void> {
    return this.write(lease, (tx) => forgetMachineSetRows(tx, machineSetId));
  }

  deleteCluster(lease: Lease, cluster: ClusterRow): Promise<void> {
    return this.write(lease, (tx) => deleteClusterRows(tx, cluster, lease.key));
  }

  recordEvent(lease: Lease, event: EventDraft): Promise<void> {
    return this.write(lease, (tx) => recordEvent(tx, lease, event));
  }
}
