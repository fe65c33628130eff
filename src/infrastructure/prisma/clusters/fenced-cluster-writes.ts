import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { recordEvent } from '../../../database/statements/write-cluster-state';
import type { Prisma } from '../../../generated/prisma/client';
import { ClusterStateRepository } from '../../../reconcile/cluster/cluster-state.repository';
import type { FencedWrites } from '../../../reconcile/runtime/fenced-writes';
import type { Lease } from '../../../reconcile/runtime/lease';
import { systemClientOf } from '../reconcile/reconcile-fenced-writes';
import { writeRowChange, type ClusterFields, type MachineFields } from './fenced-statements';
import type { EventDraft } from '../../../domain/shared/event-draft';

/** The three forms of a write under a cluster's lease. Each also records the pending event, in the same transaction. */
export abstract class FencedClusterWrites extends ClusterStateRepository {
  constructor(
    protected readonly prisma: SystemPrisma,
    protected readonly fenced: FencedWrites,
    protected readonly pendingEvent?: EventDraft,
  ) {
    super();
  }

  protected write(lease: Lease, work: (tx: Prisma.TransactionClient) => Promise<unknown>): Promise<void> {
    return this.fenced.run(lease, async (tx) => {
      const client = systemClientOf(tx);
      await work(client);
      if (this.pendingEvent !== undefined) {
        await recordEvent(client, lease, this.pendingEvent);
      }
    });
  }

  confirmLease(lease: Lease): Promise<void> {
    return this.fenced.run(lease, () => Promise.resolve());
  }

  changeCluster(lease: Lease, cluster: ClusterFields): Promise<void> {
    return writeRowChange(this.prisma, lease, { id: lease.id, cluster }, this.pendingEvent);
  }

  changeMachine(lease: Lease, id: string, machine: MachineFields): Promise<void> {
    return writeRowChange(this.prisma, lease, { id, machine }, this.pendingEvent);
  }
}
