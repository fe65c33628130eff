/** Stands in for RBAC with Quorate's bindings: admins may do everything, and viewers read all but Secrets. */
import { MASTERS, type KubeUser } from './authenticate';
import type { ResourceRequest } from './parse-request-path';
import { detailsOf, StatusError } from './status-error';

const ADMINS = [MASTERS, 'quorate:admins', 'quorate:operators'];
const VIEWERS = 'quorate:viewers';

export type Verb = 'get' | 'list' | 'watch' | 'create' | 'update' | 'patch' | 'delete' | 'deletecollection';

export interface AccessQuestion {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
}

const READS: readonly string[] = ['get', 'list', 'watch'];
const REVIEWS: readonly string[] = ['selfsubjectreviews', 'selfsubjectaccessreviews'];

export function isAllowed(user: KubeUser, question: AccessQuestion): boolean {
  if (ADMINS.some((group) => user.groups.includes(group))) {
    return true;
  }
  if (question.verb === 'create' && REVIEWS.includes(question.resource)) {
    return true;
  }
  return user.groups.includes(VIEWERS) && READS.includes(question.verb) && question.resource !== 'secrets';
}

function where(request: ResourceRequest): string {
  return request.namespace === undefined ? 'at the cluster scope' : `in the namespace "${request.namespace}"`;
}

export function authorize(user: KubeUser, verb: Verb, request: ResourceRequest): void {
  const { group, plural } = request.kind;
  if (isAllowed(user, { verb, group, resource: plural })) {
    return;
  }
  const object = request.name === undefined ? plural : `${plural} "${request.name}"`;
  const what = `cannot ${verb} resource "${plural}" in API group "${group}" ${where(request)}`;
  const message = `${object} is forbidden: User "${user.name}" ${what}`;
  throw new StatusError('Forbidden', message, detailsOf(request.kind, request.name));
}
