/** Derives a user's role and scope in a tenant from their groups. */
import type { NamedCluster } from './principal';
import type { TokenRole } from './roles';

export interface Identity {
  /** The configured issuer name. Groups of different issuers are distinct. */
  readonly issuer: string;
  readonly groups: readonly string[];
  /** The person's key. */
  readonly subject?: string;
}

export interface Binding {
  readonly issuer: string;
  readonly group: string;
  /** The binding is for one user, whom `group` names. No group of the issuer matches it. */
  readonly personal?: boolean;
  /** The key of the person to whom it is bound. It then applies to nobody else. */
  readonly subject?: string | null;
  /** That person's address, or the address that an unbound role was granted to. */
  readonly address?: string | null;
  readonly role: TokenRole;
  /** The clusters in scope; null means the whole tenant. */
  readonly clusters: readonly NamedCluster[] | null;
}

export interface Grant<B extends Binding = Binding> {
  readonly role: TokenRole;
  readonly clusters: readonly NamedCluster[] | null;
  readonly restsOn: readonly B[];
}

const RANK: Readonly<Record<TokenRole, number>> = {
  viewer: 1,
  operator: 2,
  admin: 3,
  'platform-auditor': 1,
  'platform-support': 2,
  'platform-admin': 3,
};

/** The bindings that apply to a user. A personal role applies only once it is bound. */
export function bindingsOf<B extends Binding>(
  bindings: readonly B[],
  { issuer, groups, subject }: Identity,
): readonly B[] {
  return bindings.filter((one) =>
    typeof one.subject === 'string'
      ? one.subject === subject
      : one.issuer === issuer && one.personal !== true && groups.includes(one.group),
  );
}

/**
 * Returns the widest scope of a user's bindings, with the highest role that covers all of it: the whole tenant, or else all
 * named clusters. With `cluster`, only bindings that name it count.
 */
export function chooseGrant<B extends Binding>(
  bindings: readonly B[],
  cluster?: string,
): Grant<B> | undefined {
  const highestFirst = [...bindings].sort((a, b) => RANK[b.role] - RANK[a.role]);
  const whole = highestFirst.find(({ clusters }) => clusters === null);
  if (whole !== undefined && cluster === undefined) {
    return { role: whole.role, clusters: null, restsOn: [whole] };
  }
  const clusters = new Map<string, NamedCluster>();
  const restsOn: B[] = [];
  for (const binding of highestFirst) {
    const wanted = (binding.clusters ?? []).filter(({ name }) => cluster === undefined || name === cluster);
    const added = wanted.filter(({ id }) => !clusters.has(id));
    added.forEach((one) => clusters.set(one.id, one));
    restsOn.push(...(added.length > 0 ? [binding] : []));
  }
  const lowest = restsOn.at(-1);
  return lowest && { role: lowest.role, clusters: [...clusters.values()], restsOn };
}
