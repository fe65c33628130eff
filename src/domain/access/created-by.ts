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

interface Creation {
  readonly maker: string;
  /** The token's actor. */
  readonly made: string;
}

/** Who has created or rotated which tokens, by the maker's normal key. */
export type Creations = ReadonlyMap<string, readonly Creation[]>;

export function indexCreations(tokens: readonly TokenOrigin[]): Creations {
  const creations = new Map<string, Creation[]>();
  for (const { name, createdBy, rotatedBy } of tokens.filter(({ isPersonal }) => !isPersonal)) {
    for (const maker of createdBy === null ? rotatedBy : [createdBy, ...rotatedBy]) {
      const theirs = creations.get(normalKey(maker)) ?? [];
      theirs.push({ maker, made: `token:${name}` });
      creations.set(normalKey(maker), theirs);
    }
  }
  return creations;
}

/** The actors as which a person may have acted: their own, and those of all tokens that count as created by them. */
export function actorsOf(person: string, creations: Creations): ReadonlySet<string> {
  const actors = new Set([person]);
  // A set's iterator also visits the elements that are added on the way.
  for (const actor of actors) {
    for (const { maker, made } of creations.get(normalKey(actor)) ?? []) {
      actors.add(maker).add(made);
    }
  }
  return actors;
}

/**
 * Who counts as having rotated a token after `actor` has, with the latest last. Those who knew the former secret stay on
 * record if they could have done this rotation too: with the token itself, or with a token that descends from it.
 */
export function rotatorsAfter(
  actor: string,
  name: string,
  tokens: readonly TokenOrigin[],
): readonly string[] {
  const former = tokens.find((token) => token.name === name)?.rotatedBy ?? [];
  if (actor === `token:${name}`) {
    return former;
  }
  // Here a personal token descends too, because an inviter can accept their own invitation.
  const creations = indexCreations(tokens.map((token) => ({ ...token, isPersonal: false })));
  const isDescendant = actorsOf(`token:${name}`, creations).has(actor);
  return isDescendant ? [...former.filter((rotator) => rotator !== actor), actor] : [actor];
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
