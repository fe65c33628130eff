import { Injectable, type CanActivate, type ExecutionContext } from '@nestjs/common';
import { isRefusedInDrill } from '../../domain/backups/recovery-drill';
import { drillMode } from '../../platform/drill-mode';
import { routeOf } from '../../platform/http/route';

/** Refuses the requests that a recovery drill cannot carry out. Runs on every route, after the access check. */
@Injectable()
export class DrillGuard implements CanActivate {
  canActivate(context: ExecutionContext): boolean {
    const route = routeOf(context.getHandler());
    if (route === undefined || route.access === 'public' || route.method === 'GET') {
      return true;
    }
    if (isRefusedInDrill(route.access)) {
      drillMode.refuse(`carry out ${route.access.resource}.${route.access.verb}`);
    }
    return true;
  }
}
