import { Query } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../../platform/http/paging';
import type { ClusterRow } from '../../clusters/cluster.repository';
import type { StuckCluster, UnownedMachine } from '../stuck.repository';

export class ListStuck extends Query<Page<ClusterRow>> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string | undefined,
    readonly page: PageRequest,
  ) {
    super();
  }
}

export interface StuckAnywhere extends Page<StuckCluster> {
  /** Unowned machines are listed only on the first page. */
  readonly unowned: readonly UnownedMachine[];
}

export class ListStuckAnywhere extends Query<StuckAnywhere> {
  constructor(readonly page: PageRequest) {
    super();
  }
}
