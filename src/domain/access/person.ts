/**
 * A person is an issuer and a `sub`. Their name is chosen once, and `ISSUER:NAME` is their key and their Kubernetes user
 * name. Their address is only a label.
 */

/** What an identity provider says about who has signed in. */
export interface PersonClaims {
  readonly issuer: string;
  readonly sub: string;
  /** The verified email address. */
  readonly address: string | null;
  /** The issuer uses the `sub` as the address too, and says nothing about verification. */
  readonly subIsAddress: boolean;
}

export interface NamedPerson {
  readonly name: string;
  readonly address: string | null;
}

const SUFFIX_LENGTH = 12;
const GENERATED = /~[0-9a-f]{12}$/i;

/** One word without look-alike characters, which cannot be taken for a generated name. */
const isPlainName = (text: string): boolean => /^[\x21-\x7e]{1,200}$/.test(text) && !GENERATED.test(text);

export const isAddress = (text: string): boolean => isPlainName(text) && text.includes('@');

/** Only ASCII addresses match, because a letter such as the Kelvin sign has an ASCII letter as its lower case. */
export const sameAddress = (a: string | null, b: string | null): boolean =>
  a !== null && b !== null && isAddress(a) && isAddress(b) && a.toLowerCase() === b.toLowerCase();

export const sameName = (a: string, b: string): boolean => a === b || sameAddress(a, b);

export const subjectOf = (issuer: string, name: string): string => `${issuer}:${name}`;

export const nameIn = (subject: string): string => subject.slice(subject.indexOf(':') + 1);

/** Whether a name that was stored without a `sub` can be this person's. A `sub` must not pass for somebody's address. */
export function mayClaim({ sub, address, subIsAddress }: PersonClaims, stored: string): boolean {
  if (sameAddress(stored, address)) {
    return true;
  }
  return stored === sub && isPlainName(sub) && (subIsAddress || !isAddress(sub));
}

export interface NamesInUse {
  /** The names in logins and personal roles, newest first. */
  readonly stored: readonly string[];
  /** The issuer's other people. */
  readonly others: readonly NamedPerson[];
}

/**
 * Chooses a new person's name: the one that they already had, or else their address or `sub`. If that is somebody else's
 * name or address, a suffix sets it apart.
 * @param digest a hash of the `sub`, in hexadecimal
 */
export function chooseName(claims: PersonClaims, { stored, others }: NamesInUse, digest: string): string {
  const { sub, address } = claims;
  const own = stored.filter((name) => mayClaim(claims, name));
  const candidates = [
    ...own.filter((name) => name === address),
    ...own.filter((name) => sameAddress(name, address)),
    ...own,
    ...(address === null ? [] : [address]),
    ...(address === null && mayClaim(claims, sub) ? [sub] : []),
  ];
  const isFree = (name: string): boolean =>
    !others.some((other) => sameName(other.name, name) || sameAddress(other.address, name));
  return candidates.find(isFree) ?? `${address ?? 'id'}~${digest.slice(0, SUFFIX_LENGTH)}`;
}
