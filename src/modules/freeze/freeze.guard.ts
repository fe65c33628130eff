import { Injectable, type CanActivate, type ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { isHeldByFreeze, isHeldByLoss } from '../../domain/access/check-freeze';
import { refusalForLoss } from '../../domain/backups/database-loss';
import { DomainError } from '../../domain/shared/errors';
import { formatTime } from '../../domain/shared/format-time';
import { requestContext } from '../../platform/http/request-context';
import { routeOf } from '../../platform/http/route';
import { FreezeRepository } from './freeze.repository';

const ASK_AGAIN_MS = 60_000;

/** Blocks writes during a freeze, and while the database lacks lost changes. Runs on every route, after the access check. */
@Injectable()
export class FreezeGuard implements CanActivate {
  constructor(private readonly repository: FreezeRepository) {}

  async canActivate(context: ExecutionContext): Promise<boolean> {
    const route = routeOf(context.getHandler());
    if (route === undefined || route.access === 'public' || route.method === 'GET') {
      return true;
    }
    const loss = isHeldByLoss(route.access) ? await this.repository.databaseLoss() : undefined;
    if (loss !== undefined) {
      throw refusalForLoss(loss);
    }
    const { principal } = requestContext(context.switchToHttp().getRequest<FastifyRequest>());
    if (!isHeldByFreeze(principal.role, route.access)) {
      return true;
    }
    const freeze = await this.repository.current();
    if (freeze !== undefined) {
      const message = `platform operators froze changes at ${formatTime(freeze.at)}: ${freeze.reason}`;
      throw new DomainError('unavailable', 'PLATFORM_FROZEN', message, { retryAfterMs: ASK_AGAIN_MS });
    }
    return true;
  }
}
