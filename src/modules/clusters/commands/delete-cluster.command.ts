import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { refuseOtherVersion } from '../../../platform/http/if-match';
import { OperationRepository, type OperationRow } from '../../operations/operation.repository';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { ClusterDeletions } from '../cluster-deletions';
import { ClusterOperations } from '../cluster-operations';
import { ClusterRepository } from '../cluster.repository';
import { refuse, refuseDeletion } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';

interface DeletionTerms {
  /** The caller's If-Match header. If undefined, any version of the cluster may be deleted. */
  readonly etag?: string | undefined;
  readonly allowUnprotected: boolean;
}

/** Requests a cluster's deletion. Repeating it returns the same operation. */
export class DeleteCluster extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    readonly terms: DeletionTerms,
  ) {
    super();
  }
}

@CommandHandler(DeleteCluster)
export class DeleteClusterHandler implements ICommandHandler<DeleteCluster> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly repository: OperationRepository,
    private readonly deletions: ClusterDeletions,
  ) {}

  async execute({ invocation, name, terms }: DeleteCluster): Promise<OperationRow> {
    const { etag, allowUnprotected } = terms;
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      if (cluster.deleteRequestedAt !== null) {
        const running = await this.repository.findUnfinished(tx, cluster.id, 'delete');
        // If an operator ended the delete operation manually, start a new one that tracks the same deletion.
        return running ?? this.operations.start(tx, cluster, 'delete', invocation.actor);
      }
      refuse(refuseDeletion(cluster));
      refuseOtherVersion(etag, cluster.version);
      return this.deletions.start(tx, invocation, cluster, allowUnprotected);
    });
  }
}
