import { Injectable, type CallHandler, type ExecutionContext, type NestInterceptor } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { tap, type Observable } from 'rxjs';
import { DomainError } from '../../domain/shared/errors';
import { actorOf, namedCluster, requestContext } from '../../platform/http/request-context';
import { routeOf } from '../../platform/http/route';
import { DenialLog } from './denial-log';

/** Records denials from handlers: objects that are hidden from the caller, or forbidden. */
@Injectable()
export class DenialInterceptor implements NestInterceptor {
  constructor(private readonly denials: DenialLog) {}

  intercept(context: ExecutionContext, next: CallHandler): Observable<unknown> {
    const access = routeOf(context.getHandler())?.access;
    if (access === undefined || access === 'public') {
      return next.handle();
    }
    const request = context.switchToHttp().getRequest<FastifyRequest>();
    const { principal, tenant, requestId } = requestContext(request);
    return next.handle().pipe(
      tap({
        error: (error: unknown) => {
          if (error instanceof DomainError && (error.kind === 'forbidden' || error.kind === 'not-found')) {
            this.denials.note({
              tenantId: principal.tenantId,
              actor: actorOf(principal),
              action: `${access.resource}.${access.verb}`,
              code: error.code,
              requestId,
              target: { tenant, cluster: namedCluster(request) },
            });
          }
        },
      }),
    );
  }
}
