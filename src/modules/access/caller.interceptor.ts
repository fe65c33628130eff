import { Injectable, type CallHandler, type ExecutionContext, type NestInterceptor } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Observable } from 'rxjs';
import { withCaller } from '../../database/access-lock';
import { handleWithin } from '../../platform/http/handle-within';
import { requestContext } from '../../platform/http/request-context';
import { routeOf } from '../../platform/http/route';
import { RequestCredentials } from './credential';
import { OpenResponses } from './open-responses';

/** Checks a caller's credential again while a response streams, and when a command changes access. */
@Injectable()
export class CallerInterceptor implements NestInterceptor {
  constructor(
    private readonly credentials: RequestCredentials,
    private readonly responses: OpenResponses,
  ) {}

  intercept(context: ExecutionContext, next: CallHandler): Observable<unknown> {
    const route = routeOf(context.getHandler());
    if (route === undefined || route.access === 'public') {
      return next.handle();
    }
    const request = context.switchToHttp().getRequest<FastifyRequest>();
    const { tenantId, tokenId } = requestContext(request).principal;
    const caller = { tokenId, credential: this.credentials.read(request) };
    if (route.method === 'GET') {
      this.responses.track(context.switchToHttp().getResponse<FastifyReply>().raw, caller);
      return next.handle();
    }
    const confirm = (): Promise<void> => this.responses.confirm(caller);
    return handleWithin(next, (handle) => withCaller({ tenantId, confirm }, handle));
  }
}
