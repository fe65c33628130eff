import {
  Injectable,
  Logger,
  type CallHandler,
  type ExecutionContext,
  type NestInterceptor,
} from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { concatMap, type Observable } from 'rxjs';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import type { AccessKey } from '../../domain/access/access-matrix';
import { requestContext } from '../../platform/http/request-context';
import { routeOf } from '../../platform/http/route';
import { SettingsChangeRepository } from './settings-change.repository';

/** What operators set up for all tenants, unless the request names one. */
const SHARED = ['offered-class', 'quota-defaults', 'release', 'size', 'version-policy'] as const;

/** What people set up for a tenant or the installation. Changes of clusters and machines have their own watch events. */
const SETTINGS: ReadonlySet<AccessKey['resource']> = new Set([
  ...SHARED,
  'access',
  'backup-bucket',
  'invitation',
  'join-token',
  'machine-join-token',
  'placement',
  'provider',
  'provider-agent',
  'quota',
  'role-binding',
  'support-consent',
  'support-session',
  'tenant',
  'token',
  'webhook',
] as const);

/** Announces each request that has changed a setting, so that open pages read again. */
@Injectable()
export class SettingsChangeInterceptor implements NestInterceptor {
  private readonly logger = new Logger('watch');

  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly changes: SettingsChangeRepository,
  ) {}

  intercept(context: ExecutionContext, next: CallHandler): Observable<unknown> {
    const { method = 'GET', access = 'public' } = routeOf(context.getHandler()) ?? {};
    if (method === 'GET' || access === 'public' || !SETTINGS.has(access.resource)) {
      return next.handle();
    }
    const request = context.switchToHttp().getRequest<FastifyRequest<{ Querystring: { dryRun?: string } }>>();
    if (request.query.dryRun === 'true') {
      return next.handle();
    }
    return next.handle().pipe(
      concatMap(async (response: unknown) => {
        const { principal, tenant } = requestContext(request);
        const isOfPlatform = principal.isPlatform && tenant.id === principal.tenantId;
        await this.announce(tenant.id, isOfPlatform && SHARED.some((one) => one === access.resource));
        return response;
      }),
    );
  }

  /** The change has been committed, and its response may hold a secret that is shown once, so a failure is only logged. */
  private async announce(tenantId: string, isShared: boolean): Promise<void> {
    try {
      await this.work.run(tenantId, (tx) => this.changes.announce(tx));
      if (isShared) {
        await this.changes.announceToTenants();
      }
    } catch (error) {
      this.logger.warn({ error: String(error) }, 'cannot announce a change of settings');
    }
  }
}
