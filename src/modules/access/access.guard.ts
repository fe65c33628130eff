import { Injectable, type CanActivate, type ExecutionContext } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { decideAccess } from '../../domain/access/decide-access';
import { explainRefusal } from '../../domain/access/explain-refusal';
import { roleOn, type Principal, type TenantRef } from '../../domain/access/principal';
import { DomainError } from '../../domain/shared/errors';
import { actorOf, namedCluster, setRequestContext } from '../../platform/http/request-context';
import { routeOf } from '../../platform/http/route';
import { TenantRepository } from './tenant.repository';
import { AnonymousRates } from './anonymous-rates';
import { Authenticator } from './authenticator';
import { RequestCredentials } from './credential';
import { DenialLog } from './denial-log';
import { RequestRates } from './request-rates';
import { SupportTrail } from './support-trail';

/** Authorizes every request by the access matrix. A handler without a row is not served under /api. */
@Injectable()
export class AccessGuard implements CanActivate {
  constructor(
    private readonly credentials: RequestCredentials,
    private readonly authenticator: Authenticator,
    private readonly tenants: TenantRepository,
    private readonly denials: DenialLog,
    private readonly supportTrail: SupportTrail,
    private readonly rates: RequestRates,
    private readonly anonymousRates: AnonymousRates,
  ) {}

  async canActivate(context: ExecutionContext): Promise<boolean> {
    const request = context.switchToHttp().getRequest<FastifyRequest>();
    const route = routeOf(context.getHandler());
    if (route === undefined) {
      return !request.url.startsWith('/api');
    }
    if (route.access === 'public') {
      if (route.ownCredential) {
        return true;
      }
      // A sign-in request may carry an expired session cookie, so ignore it.
      const credential = route.method === 'POST' ? undefined : this.credentials.read(request);
      await this.anonymousRates.countVisit(request.ip, credential);
      return true;
    }
    const credential = this.credentials.read(request);
    const caller = await this.anonymousRates.admit(request.ip, credential, () =>
      this.authenticator.authenticate(credential),
    );
    const reply = context.switchToHttp().getResponse<FastifyReply>();
    await this.rates.count(
      caller.tenantId,
      route.method === 'GET' ? 'read' : 'write',
      (headers) => void reply.headers(headers),
    );
    const cluster = namedCluster(request);
    const principal = { ...caller, role: roleOn(caller, { name: cluster }) };
    const tenant = await this.tenantOf(request, principal);
    const ownTenant = tenant?.id === principal.tenantId;
    const { mayPreview } = principal;
    const decision = decideAccess({ role: principal.role, ownTenant, access: route.access, mayPreview });
    await this.supportTrail.record(principal, {
      access: route.access,
      object: decision === 'allowed' ? objectOf(request) : await this.deniedObject(request, principal),
      outcome: decision === 'allowed' ? 'allowed' : 'denied',
      requestId: request.id,
    });
    const note = (code: string): void => {
      const { resource, verb } = route.access as Exclude<typeof route.access, 'public'>;
      const { tenantId } = principal;
      const action = `${resource}.${verb}`;
      const target = { tenant, cluster };
      this.denials.note({ tenantId, actor: actorOf(principal), action, code, requestId: request.id, target });
    };
    // The response is identical whether the tenant exists or not.
    if (decision === 'hidden' || tenant === undefined) {
      note('TENANT_NOT_FOUND');
      throw new DomainError(
        'not-found',
        'TENANT_NOT_FOUND',
        `there is no tenant ${namedTenant(request) ?? ''}`,
      );
    }
    if (decision === 'forbidden') {
      const { role } = principal;
      const { access } = route;
      const { message, help } = explainRefusal({ role, access, ownTenant, tenantName: tenant.name });
      note('FORBIDDEN');
      throw new DomainError('forbidden', 'FORBIDDEN', message, { help });
    }
    setRequestContext(request, { principal, tenant, requestId: request.id });
    return true;
  }

  /** For a support session's trail. A denial names only a cluster that exists. */
  private async deniedObject(request: FastifyRequest, { support, tenantId }: Principal): Promise<string> {
    const cluster = namedCluster(request);
    const isUnknown =
      support !== undefined && cluster !== undefined && !(await this.tenants.hasCluster(tenantId, cluster));
    return isUnknown ? 'cluster' : objectOf(request);
  }

  /** Never looks up another tenant for a tenant token, so that timing reveals nothing. */
  private async tenantOf(request: FastifyRequest, principal: Principal): Promise<TenantRef | undefined> {
    const name = namedTenant(request);
    if (name === undefined || name === principal.tenantName) {
      return { id: principal.tenantId, name: principal.tenantName };
    }
    return principal.isPlatform ? this.tenants.find(name) : undefined;
  }
}

/** The object that the request path names within its tenant, such as `cluster/demo/machine/w1`. */
const objectOf = ({ params }: FastifyRequest): string =>
  Object.entries((params ?? {}) as Readonly<Record<string, string>>)
    .filter(([name]) => name !== 'tenant')
    .flat()
    .join('/')
    .slice(0, 253);

const namedTenant = ({ params }: FastifyRequest): string | undefined =>
  ((params ?? {}) as { readonly tenant?: string }).tenant;
