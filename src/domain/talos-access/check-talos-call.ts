/**
 * Authorizes a Talos API call, and chooses its targets and role. Tenants never reach managed machines: not by name, ID,
 * address, list or default target.
 */
import { decideAccess } from '../access/decide-access';
import { type AccessRole, isSupportRole } from '../access/roles';
import { DomainError } from '../shared/errors';
import { findNode, reachable, type NamedCluster, type TalosNode } from './find-nodes';
import { answersInStream, isForAdminsOnly, isForSeveral, onlyReads } from './talos-methods';

export interface TalosCall<N extends TalosNode> {
  readonly role: AccessRole;
  readonly isSuspended?: boolean;
  readonly cluster: NamedCluster<N>;
  /** The gRPC method path, such as `/machine.MachineService/Version`. */
  readonly method: string;
  /** The values of the gRPC metadata keys `node` and `nodes`. */
  readonly node: readonly string[];
  readonly nodes: readonly string[];
}

/** The role sent to the machine. Never os:admin, because the platform owns the machine's lifecycle and secrets. */
export type TalosRole = 'os:reader' | 'os:operator';

export type TalosRoute<N extends TalosNode> =
  /** One target: its response is forwarded unchanged. */
  | { readonly kind: 'one'; readonly node: N; readonly role: TalosRole }
  /** Several targets: responses are merged and labeled by target. */
  | {
      readonly kind: 'several';
      readonly targets: readonly { readonly name: string; readonly node: N }[];
      readonly streams: boolean;
      readonly role: TalosRole;
    };

const MOST_NODES = 100;

export function checkTalosCall<N extends TalosNode>(call: TalosCall<N>): TalosRoute<N> {
  const granted = roleFor(call.role);
  // Members of a suspended tenant may only read.
  const role = call.isSuspended === true ? 'os:reader' : granted;
  const names = [...new Set(call.nodes.flatMap((value) => value.split(',')))].filter((name) => name !== '');
  // Resolve targets first, so that a managed machine is refused with the same error for every method.
  const route: TalosRoute<N> =
    names.length > 0
      ? { kind: 'several', targets: findAll(call, names), streams: answersInStream(call.method), role }
      : { kind: 'one', node: findOne(call), role };
  if (isSupportRole(call.role) && !onlyReads(call.method)) {
    throw new DomainError(
      'forbidden',
      'TALOS_METHOD_CLOSED',
      'a support session has read-only access to the Talos API',
      { help: 'To replace a machine, run quorate cluster machine replace.' },
    );
  }
  const targets = route.kind === 'one' ? [route] : route.targets;
  if (call.method.startsWith('/cosi.') && targets.some(({ node }) => node.exposesKeys)) {
    const message =
      'resources are closed on this machine, because its Talos version would show the keys of the autoscaler or of a CA rotation';
    throw new DomainError('forbidden', 'TALOS_METHOD_CLOSED', message, {
      help: 'Upgrade to Talos 1.12.11, or to 1.13.4 or later.',
    });
  }
  if (isForAdminsOnly(call.method)) {
    const name = call.method.split('/').at(-1) ?? '';
    throw new DomainError('forbidden', 'TALOS_METHOD_CLOSED', `${name} is not available to tenants`, {
      help: 'Change configs, versions and machines in the cluster template: quorate template sync.',
    });
  }
  return route;
}

/** Derives the caller's Talos role from the access matrix. */
function roleFor(role: AccessRole): TalosRole {
  const may = (verb: 'read' | 'operate'): boolean =>
    decideAccess({
      role,
      ownTenant: true,
      managed: isSupportRole(role),
      access: { resource: 'talos-api', verb },
    }) === 'allowed';
  if (may('operate')) {
    return 'os:operator';
  }
  if (may('read')) {
    return 'os:reader';
  }
  throw new DomainError('forbidden', 'FORBIDDEN', `role ${role} may not use the Talos API`);
}

function findAll<N extends TalosNode>(
  { cluster, method }: TalosCall<N>,
  names: readonly string[],
): { name: string; node: N }[] {
  if (names.length > MOST_NODES) {
    throw new DomainError('invalid', 'TOO_MANY_NODES', `a call can target at most ${MOST_NODES} machines`, {
      help: 'Call them in groups.',
    });
  }
  const targets = names.map((name) => ({ name, node: findNode(cluster, name) }));
  if (!isForSeveral(method)) {
    // Talos's exact message, which clients recognize.
    const message = `one-2-many proxying is not supported for method ${method}`;
    throw new DomainError('invalid', 'ONE_NODE_ONLY', message, { help: 'Target one machine.' });
  }
  return targets;
}

/** Without a target, Talos uses the endpoint. Here that is one of the tenant's own control-plane machines. */
function findOne<N extends TalosNode>({ cluster, node }: TalosCall<N>): N {
  const [name, second] = node;
  if (second !== undefined) {
    throw new DomainError('invalid', 'ONE_NODE_ONLY', 'node metadata must be single-valued');
  }
  if (name !== undefined) {
    return findNode(cluster, name);
  }
  const endpoint = cluster.nodes.find((one) => one.role === 'control-plane' && one.configured);
  if (endpoint === undefined || cluster.nodes.some((one) => one.managed)) {
    throw new DomainError('invalid', 'NODE_MISSING', 'the call has no target machine', {
      help: reachable(cluster),
    });
  }
  return endpoint;
}
