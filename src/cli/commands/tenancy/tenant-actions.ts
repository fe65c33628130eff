import type { Token } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { readQuickstart, updateQuickstart } from '../../config/quickstart';
import { endpointOf } from '../../config/resolve-target';
import { printForPrograms, printList, printOne } from '../../output/print-result';
import { tenantShape, tokenShape } from '../../output/shapes';
import { namesFlag, secondsFlag, type Session } from '../session';
import { confirmName, type Confirmation } from '../../terminal/confirm';
import { labelsText, parseLabelChanges, parseLabels } from '../../output/labels';
import { printRemoval } from '../access/print-removal';
import { removeAccess } from '../access/remove-access';
import { roleChangeOf, type ScopeFlags } from '../identity/member-actions';
import { quotaLine, readFirstQuota, type QuotaFlags } from '../quota/quota-actions';
import { parseMember } from './first-members';

export async function list(
  session: Session,
  { deleted, selector: labelSelector }: { readonly deleted?: boolean; readonly selector?: string },
): Promise<void> {
  const query = { labelSelector, ...(deleted === true && { deleted: 'true' }) };
  const none = labelSelector === undefined ? {} : { none: 'No tenant matches the selector.' };
  await printList(session, await session.api.list('/tenants', { query }), {
    ...tenantShape(session.now),
    ...none,
  });
}

interface TenantFlags {
  readonly displayName?: string;
  readonly label?: string;
}

export async function create(
  session: Session,
  name: string,
  flags: QuotaFlags &
    TenantFlags & { readonly admin?: string; readonly method?: string; readonly member?: readonly string[] },
): Promise<void> {
  const { displayName, label, admin, method } = flags;
  const members = flags.member?.map(parseMember);
  if ((admin ?? method) !== undefined && members?.some(({ role }) => role === 'admin') === true) {
    throw usageError('a tenant whose member is an admin gets no invitation', 'remove --admin and --method');
  }
  const firstAdmin = (admin ?? method) === undefined ? undefined : { name: admin, method };
  const created = await session.api.post('/tenants', {
    body: {
      name,
      displayName,
      labels: label === undefined ? undefined : parseLabels([label]),
      quota: readFirstQuota(flags),
      members,
      firstAdmin,
    },
  });
  await printOne(session, created, tenantShape(session.now));
  const quota = await session.api.forTenant(name).get('quota');
  session.terminal.err(
    `Its quota: ${quotaLine(quota)}\nTo change it: quorate tenant quota --tenant ${name} --help\n`,
  );
  members?.forEach(({ issuer, group, role }) =>
    session.terminal.err(`Granted ${role} to ${issuer}:${group}\n`),
  );
  if (created.invitation !== null) {
    const { expiresAt, url } = created.invitation;
    session.terminal.err(`Send this link to its first admin. It works once, until ${expiresAt}:\n${url}\n`);
  }
}

export async function update(
  session: Session,
  name: string,
  { displayName, label }: TenantFlags,
): Promise<void> {
  if (displayName === undefined && label === undefined) {
    throw usageError('there is nothing to change', 'add --display-name or --label');
  }
  const labels = label === undefined ? undefined : parseLabelChanges(namesFlag(label));
  const tenant = await session.api.patch('/tenants/{tenant}', {
    tenant: name,
    body: { displayName, labels },
  });
  await printOne(session, tenant, tenantShape(session.now));
  session.terminal.err(`Its labels: ${labelsText(tenant.labels) || 'none'}\n`);
}

export async function suspend(
  session: Session,
  name: string,
  flags: { readonly reason: string },
): Promise<void> {
  const tenant = await session.api.post('/tenants/{tenant}:suspend', {
    tenant: name,
    body: { reason: flags.reason },
  });
  await printOne(session, tenant, tenantShape(session.now));
  session.terminal.err(`Its clusters keep running. To undo this: quorate tenant resume ${name}\n`);
}

export async function resume(session: Session, name: string): Promise<void> {
  await printOne(
    session,
    await session.api.post('/tenants/{tenant}:resume', { tenant: name }),
    tenantShape(session.now),
  );
}

export async function setExportPolicy(session: Session, name: string, exportPolicy: string): Promise<void> {
  const tenant = await session.api.post('/tenants/{tenant}:set-export-policy', {
    tenant: name,
    body: { exportPolicy },
  });
  session.terminal.err(`The export policy of tenant ${name} is ${tenant.exportPolicy}.\n`);
  await printForPrograms(session, tenant);
}

export async function remove({ terminal, api }: Session, name: string, flags: Confirmation): Promise<void> {
  const danger = `This revokes all credentials of tenant ${name}. It cannot be undone, and the name cannot be used again.`;
  await confirmName(terminal, name, flags, { doing: 'deleting', danger, noun: 'tenant' });
  await api.delete('/tenants/{tenant}', { tenant: name });
  terminal.err(`Deleted the tenant ${name}. Its audit log and usage records stay.\n`);
}

export async function listTokens(session: Session): Promise<void> {
  await printList(session, await session.api.list('tokens'), tokenShape(session.now));
}

export async function createToken(
  session: Session,
  name: string,
  flags: {
    readonly role: string;
    readonly cluster?: string;
    readonly ttl?: string;
    readonly recovery?: string;
    readonly preview?: true;
  },
): Promise<void> {
  const ttlSeconds = flags.ttl === undefined ? undefined : secondsFlag('--ttl', flags.ttl);
  const { role, cluster, recovery, preview } = flags;
  const body = {
    name,
    role,
    ...(cluster === undefined ? {} : { clusters: namesFlag(cluster) }),
    ...(ttlSeconds === undefined ? {} : { ttlSeconds }),
    ...(preview && { preview }),
    ...(recovery === undefined ? {} : { recovery }),
  };
  const created = await session.api.post('tokens', { body });
  await printOne(session, created, tokenShape(session.now), ({ token }) => `${token}\n`);
  const { validFrom } = created;
  const begins = validFrom === null ? '' : ` It becomes valid at ${validFrom} unless the tenant revokes it.`;
  session.terminal.err(`Token ${name} (${reachText(created)}). It will not be shown again.${begins}\n`);
}

const reachText = ({ role, clusters, preview }: Token): string =>
  `${role}${clusters === null ? '' : ` of ${clusters.join(', ')}`}${preview ? ', with the right to preview' : ''}`;

export async function rotateToken(
  session: Session,
  name: string,
  flags: { readonly keepFormer?: string },
): Promise<void> {
  const { terminal, api, now } = session;
  const { keepFormer } = flags;
  const body =
    keepFormer === undefined ? {} : { keepFormerSeconds: secondsFlag('--keep-former', keepFormer) };
  const rotated = await api.post('tokens/{name}:rotate', { name, body });
  await printOne(session, rotated, tokenShape(now), ({ token }) => `${token}\n`);
  const former = keepFormer === undefined ? 'is no longer valid' : `stays valid for ${keepFormer}`;
  terminal.err(
    `Rotated token ${name}. The new secret will not be shown again; the previous secret ${former}.\n`,
  );
  const local = readQuickstart(terminal);
  const { endpoint, tenant } = await api.target();
  if (
    local &&
    endpointOf(local.url) === endpoint &&
    updateQuickstart(local, { tenant, name, token: rotated.token })
  ) {
    terminal.err(`Saved it in ${local.file}\n`);
  }
}

export async function setTokenRole(
  session: Session,
  name: string,
  role: string,
  flags: ScopeFlags,
): Promise<void> {
  const token = await session.api.patch('tokens/{name}', { name, body: roleChangeOf(role, flags) });
  await printOne(session, token, tokenShape(session.now));
  session.terminal.err(`Token ${name} is ${reachText(token)}, and keeps its secret.\n`);
}

export async function revokeToken(session: Session, name: string, flags: Confirmation): Promise<void> {
  const { terminal, api } = session;
  const removal = await removeAccess(session, flags, (query) => api.delete('tokens/{name}', { name, query }));
  terminal.err(`Revoked the token ${name}\n`);
  await printRemoval(session, removal);
}
