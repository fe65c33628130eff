import type { PowerAction, PowerState } from '../../domain/provider/power';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface PowerOperation {
  readonly requestId: string;
  readonly machineRef: string;
  readonly action: PowerAction;
  readonly askedAt: Date;
}

export interface PowerReport extends Pick<PowerOperation, 'requestId' | 'askedAt'> {
  readonly state: PowerState;
}

export abstract class PowerOperationRepository {
  /** Removes and returns unexpired power operations. Each goes to only one of several concurrent callers. */
  abstract take(
    tx: TenantTx,
    providerId: string,
    now: Date,
    limit: number,
  ): Promise<readonly PowerOperation[]>;
  /** Returns false if the report is no newer than the stored one, or its operation has not been delivered yet. */
  abstract record(tx: TenantTx, providerId: string, report: PowerReport): Promise<boolean>;
}
