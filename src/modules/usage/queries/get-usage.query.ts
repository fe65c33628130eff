import { Query } from '@nestjs/cqrs';
import type { TenantRef } from '../../../domain/access/principal';
import type { ReportPeriod } from '../usage.repository';
import type { UsageReport } from '../usage.schemas';

export class GetUsage extends Query<UsageReport> {
  constructor(
    readonly scope: TenantRef | 'fleet',
    readonly period: ReportPeriod,
  ) {
    super();
  }
}
