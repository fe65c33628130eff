import { Query } from '@nestjs/cqrs';
import type { Amounts } from '../../../domain/quota/check-quota';

export interface QuotaUse {
  readonly limits: Amounts;
  readonly used: Amounts;
  readonly classes: readonly {
    readonly name: string;
    readonly limit: number;
    readonly used: number;
    readonly isDefault: boolean;
  }[];
}

export class ReadQuota extends Query<QuotaUse> {
  constructor(readonly tenantId: string) {
    super();
  }
}
