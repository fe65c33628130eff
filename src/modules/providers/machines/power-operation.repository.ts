import { Injectable } from '@nestjs/common';
import {
  CYCLE_DELIVERY_MS,
  POWER_REQUEST_TTL_MS,
  type PowerAction,
  type PowerState,
} from '../../../domain/providers/power';
import { clientOf } from '../../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../../database/tenant-unit-of-work';

export interface PowerOperation {
  readonly requestId: string;
  readonly machineRef: string;
  readonly action: PowerAction;
  readonly askedAt: Date;
}

export interface PowerReport extends Pick<PowerOperation, 'requestId' | 'askedAt'> {
  readonly state: PowerState;
}

@Injectable()
export class PowerOperationRepository {
  /** Removes and returns unexpired power operations. Each goes to only one of several concurrent callers. */
  async take(tx: TenantTx, providerId: string, now: Date, limit: number): Promise<readonly PowerOperation[]> {
    const { machineRequest } = clientOf(tx);
    const within = (ms: number): { gt: Date } => ({ gt: new Date(now.getTime() - ms) });
    const waiting = await machineRequest.findMany({
      where: {
        providerId,
        powerAction: { not: null },
        OR: [
          { powerAction: { not: 'cycle' }, powerAskedAt: within(POWER_REQUEST_TTL_MS) },
          { powerAskedAt: within(CYCLE_DELIVERY_MS) },
        ],
      },
      select: { id: true, providerMachineRef: true, powerAction: true, powerAskedAt: true },
      orderBy: { id: 'asc' },
      take: limit,
    });
    const taken: PowerOperation[] = [];
    for (const { id, providerMachineRef: machineRef, powerAction, powerAskedAt } of waiting) {
      const { count } = await machineRequest.updateMany({
        where: { id, powerAction, powerAskedAt },
        data: { powerAction: null },
      });
      if (count === 1 && machineRef !== null && powerAskedAt !== null) {
        taken.push({ requestId: id, machineRef, action: powerAction as PowerAction, askedAt: powerAskedAt });
      }
    }
    return taken;
  }

  /** Returns false if the report is no newer than the stored one, or its operation has not been delivered yet. */
  async record(
    tx: TenantTx,
    providerId: string,
    { requestId, askedAt, state }: PowerReport,
  ): Promise<boolean> {
    const wasHandedOut = {
      OR: [{ powerAskedAt: { gt: askedAt } }, { powerAskedAt: askedAt, powerAction: null }],
    };
    const { count } = await clientOf(tx).machineRequest.updateMany({
      where: {
        id: requestId,
        providerId,
        OR: [
          { powerStateAt: null, ...wasHandedOut },
          { powerStateAt: { lt: askedAt }, ...wasHandedOut },
        ],
      },
      data: { powerState: state, powerStateAt: askedAt },
    });
    return count === 1;
  }
}
