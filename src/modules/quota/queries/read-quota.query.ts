import { Query } from '@nestjs/cqrs';
import type { Amounts } from '../../../domain/quota/check-quota';

export interface QuotaUse {
  readonly limits: Amounts;
  readonly used: Amounts;
}

export class ReadQuota extends Query<QuotaUse> {
  constructor(readonly tenantId: string) {
    super();
  }
}
