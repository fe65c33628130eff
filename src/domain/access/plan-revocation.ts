/** Decides which of a tenant's entries end when a person is removed. */
import { DomainError } from '../shared/errors';
import { keyOf, type AccessEntry } from './access-entry';
import { isCreatedBy } from './created-by';
import { isSamePerson, type Person } from './resolve-person';
import { isStaff } from './staff-actor';

/** `unseen`: it was created after the preview, and stays until an admin has seen it. */
export const REVOCATION_ACTIONS = ['end', 'keep', 'unseen'] as const;
type RevocationAction = (typeof REVOCATION_ACTIONS)[number];

export interface RevocationItem<E extends AccessEntry = AccessEntry> {
  readonly entry: E;
  readonly action: RevocationAction;
  readonly isKeepable: boolean;
}

export interface RevocationTerms {
  /** The names, IDs or keys of created entries that stay. */
  readonly keep: readonly string[];
  /** The keys of the entries that the admin has seen. Undefined accepts all. */
  readonly previewed?: readonly string[] | undefined;
}

const namesOf = (entry: AccessEntry): string[] => [entry.id, keyOf(entry)];

/** The person's own access and invitations always end, so that they cannot delay that by creating something. */
export function planRevocation<E extends AccessEntry>(
  { person, actors }: { readonly person: Person; readonly actors: ReadonlySet<string> },
  entries: readonly E[],
  { keep, previewed }: RevocationTerms,
): RevocationItem<E>[] {
  const isOwn = ({ kind, holder, address, createdBy }: AccessEntry): boolean =>
    isSamePerson(person, holder, address) || (kind === 'invitation' && isSamePerson(person, createdBy, null));
  const kept = new Set(keep);
  const seen = new Set(previewed);
  const actionOn = (entry: AccessEntry): RevocationAction => {
    if (namesOf(entry).some((name) => kept.has(name))) {
      return 'keep';
    }
    return previewed === undefined || seen.has(keyOf(entry)) ? 'end' : 'unseen';
  };
  const created = entries.filter((entry) => !isOwn(entry) && isCreatedBy(actors, entry));
  const staying = new Set(
    created
      .filter((entry) => entry.kind === 'token' && actionOn(entry) !== 'end')
      .map(({ holder }) => holder),
  );
  const ending = (entry: E): RevocationItem<E> => ({ entry, action: 'end', isKeepable: false });
  return [
    ...entries.filter(isOwn).map(ending),
    ...created.map((entry) =>
      // An invitation never outlives the token that created it.
      entry.kind === 'invitation' && !staying.has(entry.createdBy)
        ? ending(entry)
        : { entry, action: actionOn(entry), isKeepable: true },
    ),
  ];
}

/** A misspelled name would stop the pipeline that it should spare. Throws CANNOT_KEEP. */
export function admitKept(keep: readonly string[], items: readonly RevocationItem[]): void {
  const keepable = items.filter(({ isKeepable }) => isKeepable).map(({ entry }) => entry);
  const names = new Set(keepable.flatMap(namesOf));
  const unknown = keep.find((name) => !names.has(name));
  if (unknown !== undefined) {
    const choices = keepable.map(({ id }) => id).join(', ') || 'none';
    throw new DomainError('invalid', 'CANNOT_KEEP', `${unknown} cannot be kept; these can: ${choices}`);
  }
}

/** Whether the entry lets somebody manage the tenant. A login soon ends, and a link may never be used. */
const isAdmin = ({ kind, role, validFrom }: AccessEntry, now: Date): boolean =>
  (role === 'admin' || role === 'platform-admin') &&
  (kind === 'group' || kind === 'person' || kind === 'token') &&
  (validFrom === null || validFrom <= now);

/** An unproven role is no substitute for another admin. */
export function endsLastAdmin(
  entries: readonly AccessEntry[],
  ending: ReadonlySet<AccessEntry>,
  now: Date,
): boolean {
  const admins = entries.filter((entry) => isAdmin(entry, now) && (!entry.isUnproven || ending.has(entry)));
  const lasting = admins.filter(({ expiresAt }) => expiresAt === null);
  const needed = lasting.length > 0 ? lasting : admins;
  return needed.length > 0 && needed.every((entry) => ending.has(entry));
}

/** Compares a tenant's entries before and after a removal. Throws LAST_ADMIN. */
export function refuseLockout(
  before: readonly AccessEntry[],
  after: readonly AccessEntry[],
  now: Date,
): void {
  const left = new Set(after.map(keyOf));
  const ended = before.filter((entry) => !left.has(keyOf(entry)));
  if (!endsLastAdmin(before, new Set(ended), now)) {
    return;
  }
  const tenant = before[0]?.tenant ?? '';
  const others = after.filter((entry) => isAdmin(entry, now));
  const when = others.some(({ isUnproven }) => !isUnproven) ? ' once the other admins expire' : '';
  const unproven = others.filter(({ isUnproven }) => isUnproven).map(({ name }) => name);
  const why = unproven.length === 0 ? '' : `; nobody has signed in as ${unproven.join(' or ')}`;
  const rescuer = tenant === 'platform' ? "somebody with the servers' database" : 'a platform operator';
  throw new DomainError('refused', 'LAST_ADMIN', `this would leave ${tenant} without an admin${when}${why}`, {
    help: `First give the role to another API token, or to a member who then signs in. If you go on, as to end a leak, only ${rescuer} can restore admin access.`,
  });
}

/**
 * The platform's own pending ways into a tenant: recovery tokens that are not valid yet, and first-admin links. They end
 * when the platform revokes an admin, who could otherwise no longer object to them.
 */
export const isPendingPlatformEntry = ({ kind, validFrom, createdBy }: AccessEntry, now: Date): boolean =>
  (kind === 'token' && validFrom !== null && validFrom > now) ||
  (kind === 'invitation' && createdBy !== null && isStaff(createdBy));
