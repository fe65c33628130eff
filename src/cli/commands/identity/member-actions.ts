import { isDeepStrictEqual } from 'node:util';
import type { RoleBinding } from '../../api/api-types';
import { CliError, usageError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { printList, printOne } from '../../output/print-result';
import { roleBindingShape } from '../../output/shapes';
import type { Confirmation } from '../../terminal/confirm';
import { printRemoval } from '../access/print-removal';
import { removeAccess } from '../access/remove-access';
import { namesFlag, secondsFlag, type Session } from '../session';

const read = async ({ api }: Session): Promise<readonly RoleBinding[]> =>
  (await api.get('role-bindings')).items;

const ttlFlag = (text: string): number => secondsFlag('--ttl', text, '365d');

export async function list(session: Session): Promise<void> {
  await printList(session, await read(session), roleBindingShape(session.now));
}

export async function add(
  session: Session,
  member: string,
  flags: { readonly role: string; readonly cluster?: string; readonly ttl?: string; readonly preview?: true },
): Promise<void> {
  const at = member.indexOf(':');
  if (at < 1 || at === member.length - 1) {
    throw usageError(
      `${member} is not in ISSUER:GROUP format`,
      'use a value such as corp:developers or corp:user:bob@example.com',
    );
  }
  const { role, cluster, ttl, preview } = flags;
  const body = {
    issuer: member.slice(0, at),
    group: member.slice(at + 1),
    role,
    ...(preview && { preview }),
    ...(cluster !== undefined && { clusters: namesFlag(cluster) }),
    ...(ttl !== undefined && { ttlSeconds: ttlFlag(ttl) }),
  };
  const created = await session.api.post('role-bindings', { body });
  await printOne(session, created, roleBindingShape(session.now));
  if (created.unbound) {
    session.terminal.err('The role binds to this person at their next login.\n');
  }
}

/** A person's role also goes by their name, and by their current address in any case. */
function isNamed({ id, issuer, group, personal, person, address }: RoleBinding, member: string): boolean {
  const byName = person?.replace(':', ':user:');
  if ([id, `${issuer}:${group}`, byName].includes(member)) {
    return true;
  }
  const addresses = personal ? [group.replace(/^user:/, ''), address ?? ''] : [];
  return addresses
    .filter((one) => one.includes('@'))
    .flatMap((one) => [`${issuer}:user:${one}`, `${issuer}:${one}`])
    .some((one) => one.toLowerCase() === member.toLowerCase());
}

async function find(session: Session, member: string): Promise<RoleBinding> {
  const named = (await read(session)).filter((binding) => isNamed(binding, member));
  if (named.length > 1) {
    throw new CliError(`${member} can mean several roles`, {
      exitCode: EXIT.usage,
      why: named.map(
        ({ id, issuer, group, role, address }) =>
          `${id}: ${role} for ${issuer}:${group}, with the address ${address ?? 'unknown'}`,
      ),
      next: 'repeat the command with one of these IDs',
    });
  }
  const [found] = named;
  if (found === undefined) {
    throw new CliError(`${member} has no role in this tenant`, {
      exitCode: EXIT.notFound,
      next: 'quorate member list',
    });
  }
  return found;
}

export interface ScopeFlags {
  readonly cluster?: string;
  readonly allClusters?: boolean;
  /** False for `--no-ttl`. */
  readonly ttl?: string | false;
  readonly preview?: boolean;
}

/** Without a flag, the scope, the end and the right to preview stay. */
export const roleChangeOf = (
  role: string,
  { cluster, allClusters, ttl, preview }: ScopeFlags,
): { role: string; clusters?: string[] | null; ttlSeconds?: number | null; preview?: boolean } => ({
  role,
  ...(cluster !== undefined && { clusters: namesFlag(cluster) }),
  ...(allClusters === true && { clusters: null }),
  ...(ttl !== undefined && { ttlSeconds: ttl === false ? null : ttlFlag(ttl) }),
  ...(preview !== undefined && { preview }),
});

export async function setRole(
  session: Session,
  member: string,
  role: string,
  flags: ScopeFlags,
): Promise<void> {
  const former = await find(session, member);
  const changed = await session.api.patch('role-bindings/{binding}', {
    binding: former.id,
    body: roleChangeOf(role, flags),
  });
  await printOne(session, changed, roleBindingShape(session.now));
  session.terminal.err(`${describeChange(former, changed, session.now)}\n`);
}

function describeChange(former: RoleBinding, changed: RoleBinding, now: number): string {
  const { expiresAt } = changed;
  if (expiresAt !== null && Date.parse(expiresAt) <= now) {
    return `The role ended at ${expiresAt}. To extend it, add --ttl or --no-ttl.`;
  }
  if (isDeepStrictEqual(changed, former)) {
    return 'They already had this role, so nothing has changed.';
  }
  return isDeepStrictEqual({ ...changed, expiresAt: former.expiresAt }, former)
    ? `The role ${expiresAt === null ? 'has no end' : `ends at ${expiresAt}`}. An earlier end applies to their logins now, and a later one from the next login.`
    : 'Their logins have the new role now. The kubeconfigs and talosconfigs of the former role have ended.';
}

export async function remove(session: Session, member: string, flags: Confirmation): Promise<void> {
  const found = await find(session, member);
  const removal = await removeAccess(session, flags, (query) =>
    session.api.delete('role-bindings/{binding}', { binding: found.id, query }),
  );
  session.terminal.err(`Removed the role of ${member} and ended the logins that used it\n`);
  await printRemoval(session, removal);
}
