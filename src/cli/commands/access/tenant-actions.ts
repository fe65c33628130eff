import type { CreatedTenant, Quota, Tenant, Token } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { readQuickstart, updateQuickstart } from '../../config/quickstart';
import { endpointOf } from '../../config/resolve-target';
import { printList, printOne } from '../../output/print-result';
import { renderTable } from '../../output/render-table';
import { tenantShape, tokenShape } from '../../output/shapes';
import type { Terminal } from '../../terminal/terminal';
import { countFlag, namesFlag, openSession, secondsFlag, type SessionFlags } from '../session';
import { confirmName, type Confirmation } from '../../terminal/confirm-name';

export async function list(
  terminal: Terminal,
  flags: SessionFlags & { readonly deleted?: boolean },
): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  const query = flags.deleted === true ? { deleted: 'true' } : {};
  await printList(terminal, format, await api.list<Tenant>('tenants', query), tenantShape(now));
}

export async function create(
  terminal: Terminal,
  name: string,
  flags: SessionFlags & { readonly displayName?: string; readonly admin?: string; readonly method?: string },
): Promise<void> {
  const { api, format, now } = await openSession(terminal, { ...flags, asOperator: true });
  const { displayName, admin, method } = flags;
  const firstAdmin = (admin ?? method) === undefined ? undefined : { name: admin, method };
  const created = await api.post<Tenant & Partial<CreatedTenant>>('tenants', {
    name,
    displayName,
    firstAdmin,
  });
  await printOne(terminal, format, created, tenantShape(now));
  const { invitation } = created;
  terminal.err(
    invitation === undefined
      ? `Next: quorate token create NAME --role admin --tenant ${name}\n`
      : `Send this link to its first admin. It works once, until ${invitation.expiresAt}:\n${invitation.url}\n`,
  );
}

const pathOf = (tenant: string): string => `tenants/${encodeURIComponent(tenant)}`;

export async function suspend(
  terminal: Terminal,
  name: string,
  flags: SessionFlags & { readonly reason: string },
): Promise<void> {
  const { api, format, now } = await openSession(terminal, { ...flags, asOperator: true });
  const tenant = await api.post<Tenant>(`${pathOf(name)}:suspend`, { reason: flags.reason });
  await printOne(terminal, format, tenant, tenantShape(now));
  terminal.err(`Its clusters keep running. To undo this: quorate tenant resume ${name}\n`);
}

export async function resume(terminal: Terminal, name: string, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, { ...flags, asOperator: true });
  await printOne(terminal, format, await api.post<Tenant>(`${pathOf(name)}:resume`, {}), tenantShape(now));
}

export async function remove(
  terminal: Terminal,
  name: string,
  flags: SessionFlags & Confirmation,
): Promise<void> {
  const { api } = await openSession(terminal, { ...flags, asOperator: true });
  const danger = `This revokes all credentials of tenant ${name}. It cannot be undone, and the name cannot be used again.`;
  await confirmName(terminal, name, flags, { doing: 'deleting', danger, noun: 'tenant' });
  await api.delete(pathOf(name));
  terminal.err(`Deleted the tenant ${name}. Its audit log and usage records stay.\n`);
}

export interface QuotaFlags extends SessionFlags {
  readonly clusters?: string;
  readonly machines?: string;
  readonly tokens?: string;
  readonly class?: string;
}
const COUNTED = ['clusters', 'machines', 'tokens'] as const;

/** The API replaces all of a tenant's quota limits at once, so limits without a flag are sent unchanged. */
export async function quota(terminal: Terminal, flags: QuotaFlags): Promise<void> {
  const wanted = COUNTED.flatMap((what) => {
    const text = flags[what];
    return text === undefined ? [] : [[what, countFlag(`--${what}`, text)] as const];
  });
  const classes = namesFlag(flags.class ?? '').map(readClassLimit);
  const asOperator = wanted.length + classes.length > 0 ? true : undefined;
  const { api, format } = await openSession(terminal, { ...flags, asOperator });
  const path = api.inTenant('quota');
  let found = await api.get<Quota>(path);
  if (asOperator) {
    const kept = COUNTED.map((what) => [what, found[what].limit] as const);
    found = await api.put<Quota>(path, {
      ...Object.fromEntries([...kept, ...wanted]),
      ...(classes.length > 0 && { classes: withClassLimits(found, classes) }),
    });
  }
  const shape = { noun: 'quota', name: () => api.target.tenant, columns: [] };
  await printOne(terminal, format, found, shape, quotaText);
}

/** An undefined limit stands for the class's default. */
type ClassLimit = readonly [name: string, limit: number | undefined];

function readClassLimit(text: string): ClassLimit {
  const [, name, limit] = /^([^=]+)=(\d+|default)$/.exec(text) ?? [];
  if (name === undefined) {
    throw usageError(
      `--class ${text} is not in CLASS=COUNT format`,
      'use a value such as small=5 or small=default',
    );
  }
  return [name, limit === 'default' ? undefined : Number(limit)];
}

const withClassLimits = (
  { classes }: Quota,
  wanted: readonly ClassLimit[],
): Record<string, number | undefined> =>
  Object.fromEntries([
    ...classes.filter(({ isDefault }) => !isDefault).map(({ name, limit }): ClassLimit => [name, limit]),
    ...wanted,
  ]);

/** A server of an older release reports no classes. */
const quotaText = ({ classes = [], ...found }: Omit<Quota, 'classes'> & Partial<Quota>): string =>
  renderTable(
    [
      ...COUNTED.map((name) => ({ name, ...found[name] })),
      ...classes.map((one) => ({ ...one, name: `class ${one.name}` })),
    ],
    [
      { title: 'RESOURCE', cell: ({ name }) => name },
      { title: 'USED', cell: ({ used }) => String(used) },
      { title: 'LIMIT', cell: ({ limit }) => String(limit) },
    ],
  );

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
  const local = readQuickstart(terminal);
  const { endpoint, tenant } = api.target;
  if (
    local &&
    endpointOf(local.url) === endpoint &&
    updateQuickstart(local, { tenant, name, token: rotated.token })
  ) {
    terminal.err(`Saved it in ${local.file}\n`);
  }
}

export async function revokeToken(terminal: Terminal, name: string, flags: SessionFlags): Promise<void> {
  const { api } = await openSession(terminal, flags);
  await api.delete(api.inTenant(`tokens/${encodeURIComponent(name)}`));
  terminal.err(`Revoked the token ${name}\n`);
}
