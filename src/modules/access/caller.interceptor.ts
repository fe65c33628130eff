import { Injectable, type CallHandler, type ExecutionContext, type NestInterceptor } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import type { Observable } from 'rxjs';
import { withCaller } from '../../database/access-lock';
import { requireSameToken } from '../../domain/access/change-role';
import { handleWithin } from '../../platform/http/handle-within';
import { requestContext } from '../../platform/http/request-context';
import { routeOf } from '../../platform/http/route';
import { Authenticator } from './authenticator';
import { RequestCredentials } from './credential';

/** Lets a command that changes access check its caller's credential again. */
@Injectable()
export class CallerInterceptor implements NestInterceptor {
  constructor(
    private readonly credentials: RequestCredentials,
    private readonly authenticator: Authenticator,
  ) {}

  intercept(context: ExecutionContext, next: CallHandler): Observable<unknown> {
    const route = routeOf(context.getHandler());
    if (route === undefined || route.access === 'public' || route.method === 'GET') {
      return next.handle();
    }
    const request = context.switchToHttp().getRequest<FastifyRequest>();
    const { tenantId, tokenId } = requestContext(request).principal;
    const confirm = async (): Promise<void> => {
      requireSameToken(tokenId, await this.authenticator.authenticate(this.credentials.read(request)));
    };
    return handleWithin(next, (handle) => withCaller({ tenantId, confirm }, handle));
  }
}
