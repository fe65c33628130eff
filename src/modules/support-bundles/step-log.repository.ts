import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { timeOf, optionalTimeOf } from '../../platform/http/names';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';

export interface LoggedStep {
  readonly type: string;
  readonly target: string;
  readonly because: string;
  readonly disruptive: boolean;
  readonly startedAt: string;
  readonly finishedAt: string | null;
  readonly outcome: string | null;
  readonly error: string | null;
}

/** Reads across tenants, because no request may touch the step log. Check access to the cluster first. */
@Injectable()
export class StepLogRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Lists a cluster's latest steps, newest first. */
  async listLatest(clusterId: string, { size }: PageRequest): Promise<Page<LoggedStep>> {
    const rows = await this.prisma.stepJournal.findMany({
      where: { clusterId },
      orderBy: { startedAt: 'desc' },
      take: size + 1,
    });
    const steps = rows.map(
      ({ type, target, because, disruptive, startedAt, finishedAt, outcome, error }) => ({
        type,
        target,
        because,
        disruptive,
        startedAt: timeOf(startedAt),
        finishedAt: optionalTimeOf(finishedAt),
        outcome,
        error,
      }),
    );
    return cutPage(steps, size, ({ startedAt }) => [startedAt]);
  }
}
