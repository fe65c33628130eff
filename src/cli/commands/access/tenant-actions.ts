import type { Tenant, Token } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { printList, printOne } from '../../output/print-result';
import { renderTable } from '../../output/render-table';
import { tenantShape, tokenShape } from '../../output/shapes';
import type { Terminal } from '../../terminal/terminal';
import { namesFlag, openSession, secondsFlag, type SessionFlags } from '../session';

export async function list(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  await printList(terminal, format, await api.list<Tenant>('tenants'), tenantShape(now));
}

export async function create(
  terminal: Terminal,
  name: string,
  flags: SessionFlags & { readonly displayName?: string },
): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  const { displayName } = flags;
  const created = await api.post<Tenant>('tenants', {
    name,
    ...(displayName === undefined ? {} : { displayName }),
  });
  await printOne(terminal, format, created, tenantShape(now));
  terminal.err(`Next: quorate token create NAME --role admin --tenant ${name}\n`);
}

export interface QuotaFlags extends SessionFlags {
  readonly clusters?: string;
  readonly machines?: string;
  readonly tokens?: string;
}
const COUNTED = ['clusters', 'machines', 'tokens'] as const;
type Quota = Readonly<Record<(typeof COUNTED)[number], { readonly limit: number; readonly used: number }>>;

/** The API replaces all of a tenant's quota limits at once, so limits without a flag are sent unchanged. */
export async function quota(terminal: Terminal, flags: QuotaFlags): Promise<void> {
  const wanted = COUNTED.flatMap((what) => {
    const text = flags[what];
    if (text === undefined) {
      return [];
    }
    if (!/^\d+$/.test(text)) {
      throw usageError(`--${what} ${text} is not a whole number`);
    }
    return [[what, Number(text)] as const];
  });
  const asOperator = wanted.length > 0 ? true : undefined;
  const { api, format } = await openSession(terminal, { ...flags, asOperator });
  const path = api.inTenant('quota');
  let found = await api.get<Quota>(path);
  if (wanted.length > 0) {
    const kept = COUNTED.map((what) => [what, found[what].limit] as const);
    found = await api.put<Quota>(path, Object.fromEntries([...kept, ...wanted]));
  }
  const shape = { noun: 'quota', name: () => api.target.tenant, columns: [] };
  await printOne(terminal, format, found, shape, quotaText);
}

const quotaText = (found: Quota): string =>
  renderTable(COUNTED, [
    { title: 'RESOURCE', cell: (what) => what },
    { title: 'USED', cell: (what) => String(found[what].used) },
    { title: 'LIMIT', cell: (what) => String(found[what].limit) },
  ]);

export async function listTokens(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  await printList(terminal, format, await api.list<Token>(api.inTenant('tokens')), tokenShape(now));
}

export async function createToken(
  terminal: Terminal,
  name: string,
  flags: SessionFlags & {
    readonly role: string;
    readonly cluster?: string;
    readonly ttl?: string;
    readonly recovery?: string;
  },
): Promise<void> {
  const ttlSeconds = flags.ttl === undefined ? undefined : secondsFlag('--ttl', flags.ttl);
  const { api, format, now } = await openSession(terminal, flags);
  const { role, cluster, recovery } = flags;
  const body = {
    name,
    role,
    ...(cluster === undefined ? {} : { clusters: namesFlag(cluster) }),
    ...(ttlSeconds === undefined ? {} : { ttlSeconds }),
    ...(recovery === undefined ? {} : { recovery }),
  };
  const created = await api.post<Token & { token: string }>(api.inTenant('tokens'), body);
  await printOne(terminal, format, created, tokenShape(now), ({ token }) => `${token}\n`);
  const { validFrom } = created;
  const begins = validFrom === null ? '' : ` It becomes valid at ${validFrom} unless the tenant revokes it.`;
  terminal.err(`Token ${name} (${reachText(created)}). It will not be shown again.${begins}\n`);
}

const reachText = ({ role, clusters }: Token): string =>
  clusters === null ? role : `${role} of ${clusters.join(', ')}`;

export async function rotateToken(
  terminal: Terminal,
  name: string,
  flags: SessionFlags & { readonly keepFormer?: string },
): Promise<void> {
  const { keepFormer } = flags;
  const body =
    keepFormer === undefined ? {} : { keepFormerSeconds: secondsFlag('--keep-former', keepFormer) };
  const { api, format, now } = await openSession(terminal, flags);
  const path = api.inTenant(`tokens/${encodeURIComponent(name)}:rotate`);
  const rotated = await api.post<Token & { token: string }>(path, body);
  await printOne(terminal, format, rotated, tokenShape(now), ({ token }) => `${token}\n`);
  const former = keepFormer === undefined ? 'is no longer valid' : `stays valid for ${keepFormer}`;
  terminal.err(
    `Rotated token ${name}. The new secret will not be shown again; the previous secret ${former}.\n`,
  );
}

export async function revokeToken(terminal: Terminal, name: string, flags: SessionFlags): Promise<void> {
  const { api } = await openSession(terminal, flags);
  await api.delete(api.inTenant(`tokens/${encodeURIComponent(name)}`));
  terminal.err(`Revoked the token ${name}\n`);
}
