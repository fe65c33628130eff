/** A verdict goes stale when no worker runs, so no worker can announce it. Watches poll for it instead. */
import { Injectable } from '@nestjs/common';
import { LRUCache } from 'lru-cache';
import { currentReach } from '../../database/cluster-reach';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { findStaleVerdicts } from '../clusters/cluster-overview.repository';

/** All watches of the same clusters share one read in this time. */
const CACHE = { max: 10_000, ttl: 15_000 };

@Injectable()
export class StaleVerdicts {
  private readonly reads = new LRUCache<string, Promise<ReadonlySet<string>>>(CACHE);

  constructor(private readonly work: TenantUnitOfWork) {}

  /** The IDs of the caller's clusters whose verdict is stale. */
  find(tenantId: string): Promise<ReadonlySet<string>> {
    const key = JSON.stringify([tenantId, currentReach()]);
    const known = this.reads.get(key);
    if (known !== undefined) {
      return known;
    }
    const read = findStaleVerdicts(this.work.reader(tenantId)).then((ids) => new Set(ids));
    this.reads.set(key, read);
    read.catch(() => this.reads.delete(key));
    return read;
  }
}
