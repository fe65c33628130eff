import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { isPlatformRole } from '../../../domain/access/roles';
import { needsUndoBackup } from '../../../domain/planner/backups/await-undo-backup';
import { detectQuorumLoss } from '../../../domain/planner/observe/etcd/quorum-loss';
import { previewRestore } from '../../../domain/preview/dry-run';
import type { Caller } from '../machines/admit-to-machine';
import { ClusterVolumes } from '../ports/cluster-volumes';
import { RestoreChecks } from '../restore-checks';
import { activeMachines } from '../../../domain/planner/observe/supply/member-machines';
import type { Consequence } from '../../../domain/shared/consequence';

export class PreviewRestore extends Query<readonly Consequence[]> {
  constructor(
    readonly tenantId: string,
    readonly caller: Caller,
    readonly cluster: string,
    readonly input: { readonly backup: string; readonly allowUnprotected: boolean },
  ) {
    super();
  }
}

@QueryHandler(PreviewRestore)
export class PreviewRestoreHandler implements IQueryHandler<PreviewRestore> {
  constructor(
    private readonly checks: RestoreChecks,
    private readonly volumes: ClusterVolumes,
  ) {}

  async execute({ tenantId, caller, cluster, input }: PreviewRestore): Promise<readonly Consequence[]> {
    const { backup, snapshot } = await this.checks.withProbes(tenantId, caller, cluster, input.backup);
    const members = activeMachines(snapshot).filter(({ role }) => role === 'control-plane');
    return previewRestore({
      storage: await this.volumes.read(
        backup.clusterId,
        members.map(({ hostname }) => hostname),
      ),
      takenAt: backup.takenAt,
      lostAt: detectQuorumLoss(snapshot)?.since,
      unreachable: members
        .filter(({ facts }) => facts?.contact === 'unreachable')
        .map(({ hostname }) => hostname),
      onlyIfDown: isPlatformRole(caller.role),
      needsBackup: needsUndoBackup(snapshot, input),
      managed: snapshot.cluster.managed,
    });
  }
}
