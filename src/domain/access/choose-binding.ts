/** Derives a user's role and scope in a tenant from their groups. */
import { covers, coversName, isPattern, patternOf } from './cluster-patterns';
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
  readonly expiresAt: Date | null;
  readonly preview?: boolean;
}

export interface Grant<B extends Binding = Binding> {
  readonly role: TokenRole;
  readonly clusters: readonly NamedCluster[] | null;
  /** The first end of a binding that it rests on. */
  readonly expiresAt: Date | null;
  readonly preview?: boolean;
  readonly restsOn: readonly B[];
}

const RANK: Readonly<Record<TokenRole, number>> = {
  guest: 0,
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
 * named clusters. With `cluster`, a name or a prefix, only bindings that name or cover it count.
 *
 * A guest's bindings count only if no other one does, because their scope would lower the other role.
 */
export function chooseGrant<B extends Binding>(
  bindings: readonly B[],
  cluster?: string,
): Grant<B> | undefined {
  const bestFirst = [...bindings].sort((a, b) => RANK[b.role] - RANK[a.role] || endOf(b) - endOf(a));
  const stronger = bestFirst.filter(({ role }) => role !== 'guest');
  const guests = bestFirst.filter(({ role }) => role === 'guest');
  if (cluster === undefined) {
    const widest = widestOf(stronger) ?? widestOf(guests);
    return widest && withPreview(widest, bestFirst);
  }
  // Beside a stronger role elsewhere, naming the cluster is the only way to use a guest's role for the whole tenant.
  const isWholeTenantGuest = !stronger.some(({ clusters }) => clusters === null);
  return (
    combine(stronger, ({ clusters }) => partFor(cluster, clusters ?? [])) ??
    combine(guests, ({ clusters }) =>
      clusters === null && isWholeTenantGuest ? byName(cluster) : partFor(cluster, clusters ?? []),
    )
  );
}

/** A login lasts until `latest`, but never longer than its grant. */
export const endOfLogin = ({ expiresAt }: Pick<Grant, 'expiresAt'>, latest: Date): Date =>
  expiresAt !== null && expiresAt < latest ? expiresAt : latest;

/** The right to preview comes from any binding that is in force. The login then rests on that one too. */
function withPreview<B extends Binding>(grant: Grant<B>, bindings: readonly B[]): Grant<B> {
  const giver = [...grant.restsOn, ...bindings].find(
    ({ preview, clusters }) => preview === true && clusters?.length !== 0,
  );
  if (giver === undefined) {
    return grant;
  }
  const expiresAt = grant.expiresAt === null ? giver.expiresAt : endOfLogin(giver, grant.expiresAt);
  return { ...grant, preview: true, expiresAt, restsOn: [...new Set([...grant.restsOn, giver])] };
}

const endOf = ({ expiresAt }: Binding): number => expiresAt?.getTime() ?? Number.MAX_SAFE_INTEGER;

function byName(cluster: string): NamedCluster[] {
  const pattern = patternOf(cluster);
  return pattern === undefined ? [] : [pattern];
}

function partFor(cluster: string, clusters: readonly NamedCluster[]): NamedCluster[] {
  return coversName(clusters, cluster)
    ? byName(cluster)
    : clusters.filter((one) => !isPattern(one) && one.name === cluster);
}

function widestOf<B extends Binding>(bestFirst: readonly B[]): Grant<B> | undefined {
  const whole = bestFirst.find(({ clusters }) => clusters === null);
  return whole === undefined
    ? combine(bestFirst, ({ clusters }) => clusters ?? [])
    : { role: whole.role, clusters: null, expiresAt: whole.expiresAt, restsOn: [whole] };
}

function combine<B extends Binding>(
  bestFirst: readonly B[],
  clustersOf: (binding: B) => readonly NamedCluster[],
): Grant<B> | undefined {
  const clusters: NamedCluster[] = [];
  const restsOn: B[] = [];
  for (const binding of bestFirst) {
    const added = clustersOf(binding).filter((one) => !covers(clusters, one));
    if (added.length > 0) {
      clusters.push(...added);
      restsOn.push(binding);
    }
  }
  const lowest = restsOn.at(-1);
  const [firstToEnd] = [...restsOn].sort((a, b) => endOf(a) - endOf(b));
  return lowest && { role: lowest.role, clusters, expiresAt: firstToEnd?.expiresAt ?? null, restsOn };
}
