import { Injectable, type CanActivate, type ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { refuseInTenantState } from '../../domain/access/check-tenant-state';
import { requestContext } from '../../platform/http/request-context';
import { routeOf } from '../../platform/http/route';

/** Refuses what a suspended or deleted tenant does not allow. Runs on every route, after the access check. */
@Injectable()
export class TenantStateGuard implements CanActivate {
  canActivate(context: ExecutionContext): boolean {
    const route = routeOf(context.getHandler());
    if (route === undefined || route.access === 'public') {
      return true;
    }
    const call = requestContext(context.switchToHttp().getRequest<FastifyRequest>());
    const refusal = refuseInTenantState(call, call.principal.role, route.access);
    if (refusal !== undefined) {
      throw refusal;
    }
    return true;
  }
}
