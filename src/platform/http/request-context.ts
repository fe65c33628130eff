/** The access guard's results, attached to the request. */
import type { FastifyRequest } from 'fastify';
import type { Principal, TenantRef } from '../../domain/access/principal';

export interface RequestContext {
  readonly requestId: string;
  readonly principal: Principal;
  /** The tenant in the request path, or else the caller's own. */
  readonly tenant: TenantRef;
}

const contexts = new WeakMap<object, RequestContext>();

export function setRequestContext(request: FastifyRequest, context: RequestContext): void {
  contexts.set(request, context);
}

export function requestContext(request: FastifyRequest): RequestContext {
  const context = contexts.get(request);
  if (context === undefined) {
    throw new Error('a public route has no caller');
  }
  return context;
}

/** The cluster in the request's path, which may not exist. */
export const namedCluster = ({ params }: FastifyRequest): string | undefined =>
  ((params ?? {}) as { readonly cluster?: string }).cluster;

/** Undefined for an anonymous request. */
export const callerTenantOf = (request: FastifyRequest): string | undefined =>
  contexts.get(request)?.principal.tenantName;

/** The actor in audit rows and operations. For a support session, it names the operator and the tenant. */
export function actorOf({ name, tenantName, support, isPerson }: Principal): string {
  if (support !== undefined) {
    return `support:${support.staff}@${tenantName}`;
  }
  return `${isPerson === true ? 'user' : 'token'}:${name}`;
}
