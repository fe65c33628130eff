/**
 * Finds the one person whom an admin means. Each has a key, which is never ambiguous within a tenant:
 *
 * - `user:ISSUER:NAME` is a user of an identity provider, and `token:NAME` the holder of a token. Both are actors.
 * - `member:ISSUER:user:NAME` has a role that no login has bound yet, and `invitation:NAME` has an open invitation.
 */
import { DomainError } from '../shared/errors';

/** One record of a tenant that names a person. */
export interface Mention {
  readonly tenantId: string;
  readonly tenant: string;
  readonly key: string;
  readonly address: string | null;
  /** Another name that a list shows for them. */
  readonly alias: string | null;
}

export interface Person {
  readonly key: string;
  /** The last known address. */
  readonly address: string | null;
  readonly mentions: readonly Mention[];
}

const KEY = /^(user|member|token|invitation):(?:([^:]+):)?(.*)$/s;
const MOST_CHOICES = 10;

interface KeyParts {
  readonly kind: string;
  readonly issuer: string | undefined;
  readonly name: string;
}

function partsOf(key: string): KeyParts {
  const [, kind = '', issuer, name = ''] = KEY.exec(key) ?? [];
  return { kind, issuer, name: kind === 'member' ? name.slice('user:'.length) : name };
}

/** Older records may spell a person's address in another case. No two people have names that differ only in that way. */
export const normalKey = (key: string): string =>
  key.startsWith('user:') && key.includes('@')
    ? key.replace(/[A-Z]/g, (letter) => letter.toLowerCase())
    : key;

/** Whether the holder of an entry is this person, or an unbound role that their next login would bind. */
export function isSamePerson(person: Person, key: string | null, address: string | null): boolean {
  if (key === null || normalKey(key) === normalKey(person.key)) {
    return key !== null;
  }
  const user = partsOf(person.key);
  const role = partsOf(key);
  if (user.kind === 'token' || role.kind !== 'member' || role.issuer !== user.issuer) {
    return false;
  }
  // Without a stored address, the name is the address that the person or the role started with.
  const hasAddress = (address ?? role.name).toLowerCase() === (person.address ?? user.name).toLowerCase();
  return hasAddress || (address === null && role.name === user.name);
}

/** Groups the mentions, newest first, by person. A token's name means somebody else in each tenant. */
function peopleOf(mentions: readonly Mention[]): Person[] {
  const groups = new Map<string, Mention[]>();
  for (const mention of mentions) {
    const id =
      partsOf(mention.key).issuer === undefined
        ? `${mention.tenantId}/${mention.key}`
        : normalKey(mention.key);
    const group = groups.get(id) ?? [];
    group.push(mention);
    groups.set(id, group);
  }
  return [...groups.values()].map((group) => ({
    key: group[0]?.key ?? '',
    address: group.find(({ address }) => address !== null)?.address ?? null,
    mentions: group,
  }));
}

function namesOf({ key, address, mentions }: Person): string[] {
  const { issuer, name } = partsOf(key);
  const prefixes = issuer === undefined ? [''] : ['', `${issuer}:`, `${issuer}:user:`, `user:${issuer}:`];
  const bare = address === null ? [name] : [name, address];
  return [
    ...prefixes.flatMap((prefix) => bare.map((one) => prefix + one)),
    ...mentions.flatMap(({ alias }) => alias ?? []),
  ];
}

function findPeople(text: string, people: readonly Person[]): readonly Person[] {
  const exact = people.filter(({ key }) => normalKey(key) === normalKey(text));
  if (exact.length > 0) {
    return exact;
  }
  const wanted = text.toLowerCase();
  const named = people.filter((person) => namesOf(person).some((name) => name.toLowerCase() === wanted));
  // An unbound role is no choice of its own if it belongs to another match. Users come first, so that they stay.
  const isUser = ({ key }: Person): number => Number(key.startsWith('user:'));
  const ordered = named.sort((a, b) => isUser(b) - isUser(a));
  return ordered.filter(
    ({ key, address }, at) =>
      !key.startsWith('member:') || !ordered.slice(0, at).some((other) => isSamePerson(other, key, address)),
  );
}

function describeChoice({ key, address, mentions }: Person): string {
  const tenants = [...new Set(mentions.map(({ tenant }) => tenant))].join(', ');
  return `${key} (${address === null ? '' : `${address}, `}in ${tenants})`;
}

/**
 * Returns undefined if nobody has that name.
 * @param mentions newest first.
 * @throws PERSON_AMBIGUOUS
 */
export function resolvePerson(text: string, mentions: readonly Mention[]): Person | undefined {
  const found = findPeople(text, peopleOf(mentions));
  if (found.length > 1) {
    const choices = found.slice(0, MOST_CHOICES).map(describeChoice).join('; ');
    const more = found.length > MOST_CHOICES ? `; and ${found.length - MOST_CHOICES} more` : '';
    throw new DomainError('refused', 'PERSON_AMBIGUOUS', `${text} could mean ${choices}${more}`);
  }
  const [person] = found;
  if (person === undefined) {
    return undefined;
  }
  const roles = mentions.filter(
    ({ key, address }) =>
      key.startsWith('member:') && key !== person.key && isSamePerson(person, key, address),
  );
  return { ...person, mentions: [...person.mentions, ...roles] };
}
