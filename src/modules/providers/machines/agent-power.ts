import { Injectable } from '@nestjs/common';
import { startLimitMs } from '../../../domain/providers/power';
import { Outbox } from '../../../database/outbox';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { requestNotFound } from './agent-work';
import { longPoll } from './long-poll';
import { MachineRequestRepository } from './machine-request.repository';
import {
  PowerOperationRepository,
  type PowerOperation,
  type PowerReport,
} from './power-operation.repository';
import type { AgentCall } from '../agents/provider-agent';
import { ProviderWorkSignal } from './provider-work-signal';

export interface DeliveredOperation extends PowerOperation {
  /** A start deadline relative to the start of the poll: it needs no synchronized clock and exposes a late response. */
  readonly startWithinMs: number;
}

/** Delivers power operations at most once, since a repeated power cycle is a second outage, and stores their results. */
@Injectable()
export class AgentPower {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly operations: PowerOperationRepository,
    private readonly requests: MachineRequestRepository,
    private readonly signal: ProviderWorkSignal,
    private readonly outbox: Outbox,
  ) {}

  async poll(
    { agent: { providerId, tenantId } }: AgentCall,
    limit: number,
    waitMs: number,
    gone: AbortSignal,
  ): Promise<readonly DeliveredOperation[]> {
    const polledAt = Date.now();
    const taken = await longPoll(this.signal, { providerId, kind: 'power' }, waitMs, gone, () =>
      this.work.run(tenantId, (tx) => this.operations.take(tx, providerId, new Date(), limit)),
    );
    return taken.map((one) => ({
      ...one,
      startWithinMs: Math.max(0, one.askedAt.getTime() + startLimitMs(one.action) - polledAt),
    }));
  }

  report({ agent: { providerId, tenantId } }: AgentCall, report: PowerReport): Promise<void> {
    return this.work.run(tenantId, async (tx) => {
      const request = await this.requests.find(tx, providerId, report.requestId);
      if (request === undefined) {
        throw requestNotFound();
      }
      if (await this.operations.record(tx, providerId, report)) {
        await this.outbox.append(tx, {
          kind: 'MachineRequest',
          objectId: request.id,
          change: 'updated',
          hintKey: `cluster:${request.clusterId}`,
        });
      }
    });
  }
}
