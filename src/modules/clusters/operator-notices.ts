import { Injectable } from '@nestjs/common';
import { isPlatformRole } from '../../domain/access/roles';
import { EventRepository } from '../events/event.repository';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { Caller } from './machines/admit-to-machine';

/** Tells a tenant, in the cluster's timeline, what a platform operator did and why. */
@Injectable()
export class OperatorNotices {
  constructor(private readonly events: EventRepository) {}

  /** Does nothing for the tenant's own users. `did` completes "a platform operator …". */
  async post(tx: TenantTx, { role }: Caller, clusterId: string, did: string, reason?: string): Promise<void> {
    if (isPlatformRole(role)) {
      const message = `a platform operator ${did}${reason === undefined ? '' : `: ${reason}`}`;
      await this.events.record(tx, clusterId, { reason: 'OperatorAction', message });
    }
  }
}
