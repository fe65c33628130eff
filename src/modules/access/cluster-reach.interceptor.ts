import { Injectable, type CallHandler, type ExecutionContext, type NestInterceptor } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import type { Observable } from 'rxjs';
import { scopeOf } from '../../domain/access/cluster-scope';
import { handleWithin } from '../../platform/http/handle-within';
import { requestContext } from '../../platform/http/request-context';
import { routeOf } from '../../platform/http/route';
import { withinReach } from '../../database/cluster-reach';

/** Limits every transaction of a request to the caller's clusters. */
@Injectable()
export class ClusterReachInterceptor implements NestInterceptor {
  intercept(context: ExecutionContext, next: CallHandler): Observable<unknown> {
    const route = routeOf(context.getHandler());
    if (route === undefined || route.access === 'public') {
      return next.handle();
    }
    const { principal } = requestContext(context.switchToHttp().getRequest<FastifyRequest>());
    const scope = scopeOf(principal, { reading: route.method === 'GET' });
    return scope === undefined
      ? next.handle()
      : handleWithin(next, (handle) => withinReach({ tenantId: principal.tenantId, ...scope }, handle));
  }
}
