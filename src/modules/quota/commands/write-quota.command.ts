import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { QuotaLimits } from '../quota.repository';

export class WriteQuota extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly limits: QuotaLimits,
  ) {
    super();
  }
}
