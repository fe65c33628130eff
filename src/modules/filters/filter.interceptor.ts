import { Injectable, type CallHandler, type ExecutionContext, type NestInterceptor } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { lastValueFrom, of, type Observable } from 'rxjs';
import type { z } from 'zod';
import { clusterNotFound } from '../../domain/access/cluster-not-found';
import { DomainError, type Violation } from '../../domain/shared/errors';
import { FILTER_TARGETS } from '../../platform/http/filters';
import { requestContext } from '../../platform/http/request-context';
import { routeOf } from '../../platform/http/route';
import { FilterTargets } from './filter-targets';

const hasItems = (answer: unknown): boolean => Boolean((answer as { items?: unknown[] }).items?.length);

/**
 * Refuses a filter that names nothing. Only an empty list is checked, so a filter still finds what is left of a deleted
 * object, and what another release has stored. Several values are always checked, because a right one hides a wrong one.
 */
@Injectable()
export class FilterInterceptor implements NestInterceptor {
  constructor(private readonly targets: FilterTargets) {}

  async intercept(context: ExecutionContext, next: CallHandler): Promise<Observable<unknown>> {
    const request = context
      .switchToHttp()
      .getRequest<FastifyRequest<{ Querystring: Record<string, string> }>>();
    const shape: Readonly<Record<string, z.ZodType>> = routeOf(context.getHandler())?.query?.shape ?? {};
    const filters = Object.entries(shape).flatMap(([name, schema]) => {
      const target = FILTER_TARGETS.get(schema)?.target;
      const value = request.query[name];
      return target === undefined || value === undefined ? [] : [{ name, target, value }];
    });
    if (filters.length === 0) {
      return next.handle();
    }
    const answer: unknown = await lastValueFrom(next.handle());
    const { principal, tenant } = requestContext(request);
    const violations: Violation[] = [];
    for (const { name, target, value } of filters) {
      const { expected, exists } = this.targets.rules[target];
      if ((hasItems(answer) && !value.includes(',')) || (await exists(value, tenant))) {
        continue;
      }
      if (expected === undefined) {
        throw clusterNotFound(value, principal.clusters);
      }
      violations.push({
        path: `/query/${name}`,
        code: 'FIELD_INVALID',
        reason: `must be ${expected}`,
        remedy: '',
      });
    }
    if (violations.length > 0) {
      throw new DomainError('invalid', 'REQUEST_INVALID', 'the filter cannot match anything', { violations });
    }
    return of(answer);
  }
}
