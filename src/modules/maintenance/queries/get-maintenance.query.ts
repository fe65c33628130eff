import { Query } from '@nestjs/cqrs';
import type { VersionContext } from '../../../domain/version/version-verdict';
import type { ClusterRow } from '../../clusters/cluster.repository';
import type { QueuedUpgrade } from '../maintenance.repository';

export interface ClusterMaintenance {
  readonly cluster: ClusterRow;
  readonly context: VersionContext;
  readonly planned: readonly (QueuedUpgrade & { readonly notBefore: Date })[];
  /** The work that has begun, or needs no plan, and waits for the window. */
  readonly waiting: readonly string[];
}

export class GetMaintenance extends Query<ClusterMaintenance> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
  ) {
    super();
  }
}
