/** Finds what a person has created, directly or with a token whose secret they know. */
import type { AccessEntry, AccessKind } from './access-entry';
import { normalKey } from './resolve-person';

/** An API token, which may have ended: the tokens that it created outlive it. */
export interface TokenOrigin extends Pick<AccessEntry, 'createdBy' | 'rotatedBy' | 'isPersonal'> {
  readonly name: string;
}

const CREATED_KINDS: ReadonlySet<AccessKind> = new Set([
  'invitation',
  'provider-join-token',
  'machine-join-token',
]);

/** The actors as which a person may have acted: their own, and those of all tokens that count as created by them. */
export function actorsOf(person: string, tokens: readonly TokenOrigin[]): ReadonlySet<string> {
  const made = new Map<string, string[]>();
  for (const { name, createdBy, rotatedBy } of tokens.filter(({ isPersonal }) => !isPersonal)) {
    for (const maker of createdBy === null ? rotatedBy : [createdBy, ...rotatedBy]) {
      const names = made.get(maker) ?? [];
      names.push(name);
      made.set(maker, names);
    }
  }
  const spellings = [...made.keys()].filter((maker) => normalKey(maker) === normalKey(person));
  const actors = new Set([person, ...spellings]);
  // A set's iterator also visits the elements that are added on the way.
  for (const actor of actors) {
    made.get(actor)?.forEach((name) => actors.add(`token:${name}`));
  }
  return actors;
}

export function isCreatedBy(actors: ReadonlySet<string>, { kind, name, createdBy }: AccessEntry): boolean {
  if (kind === 'token') {
    return actors.has(`token:${name}`);
  }
  return CREATED_KINDS.has(kind) && createdBy !== null && actors.has(createdBy);
}

/** The command that ends a person's access with all that they created. */
export function revokeCommand(person: string, tenant: string): string {
  const word = /^[\w@.:+-]+$/.test(person) ? person : `'${person.replaceAll("'", String.raw`'\''`)}'`;
  return `quorate access revoke ${word} --tenant ${tenant}`;
}
