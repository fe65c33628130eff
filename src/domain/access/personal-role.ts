/** The rules for a role that is granted to one person: whom it can name, and to whom it binds. */
import { DomainError } from '../shared/errors';
import type { Binding } from './choose-binding';
import {
  isAddress,
  mayClaim,
  nameIn,
  sameAddress,
  sameName,
  type NamedPerson,
  type PersonClaims,
} from './person';

const PREFIX = 'user:';

/** The group name of a binding for one user. */
export const personalGroup = (name: string): string => `${PREFIX}${name}`;

/** The name or address in `user:NAME`; undefined for any other group. */
export const personIn = (group: string): string | undefined =>
  group.startsWith(PREFIX) ? group.slice(PREFIX.length) : undefined;

export interface IssuerRules {
  /** Its only group is the user's address, so a role for such a group is one person's. */
  readonly groupsAreAddresses?: boolean;
}

type Grantee = Pick<Binding, 'group' | 'personal' | 'subject' | 'address'>;

/** The name or address that a role was granted to; undefined for a group's role. */
export function granteeOf({ group, personal }: Grantee, issuer: IssuerRules | undefined): string | undefined {
  if (personal === true) {
    return personIn(group);
  }
  return issuer?.groupsAreAddresses === true && isAddress(group) ? group : undefined;
}

export const isUnbound = (binding: Grantee, issuer: IssuerRules | undefined): boolean =>
  (binding.subject ?? null) === null && granteeOf(binding, issuer) !== undefined;

export interface SignedInPerson extends PersonClaims {
  readonly name: string;
  /** The issuer's other people whose name or address resembles this person's. */
  readonly others: readonly NamedPerson[];
}

/** Whether an unbound role becomes this person's. */
export function bindsTo(binding: Grantee, issuer: IssuerRules, person: SignedInPerson): boolean {
  const grantee = granteeOf(binding, issuer);
  if (grantee === undefined || !isUnbound(binding, issuer)) {
    return false;
  }
  const isForAddress = binding.personal !== true || (binding.address ?? null) !== null;
  if (isForAddress) {
    return sameAddress(grantee, person.address);
  }
  const isAnothers = person.others.some(({ name }) => sameName(name, grantee));
  return sameName(grantee, person.name) || (mayClaim(person, grantee) && !isAnothers);
}

/**
 * Checks whom `user:GRANTEE` names. An address stands for the next person who logs in with it, and any other name
 * for a person who has logged in to the tenant. Throws MEMBER_AMBIGUOUS.
 * @param known the issuer's people that the tenant knows
 */
export function admitGrantee(issuer: string, grantee: string, known: readonly NamedPerson[]): void {
  const refuse = (reason: string): never => {
    throw new DomainError('refused', 'MEMBER_AMBIGUOUS', `${issuer}:${personalGroup(grantee)} ${reason}`);
  };
  const found = known.filter(({ name, address }) => sameName(name, grantee) || sameAddress(address, grantee));
  const [first] = found;
  if (!isAddress(grantee)) {
    if (first === undefined) {
      refuse(
        /\P{ASCII}/u.test(grantee)
          ? 'has non-ASCII characters, so Quorate cannot use it as an address'
          : 'is neither an email address nor the name of one person who has logged in to this tenant',
      );
    }
  } else if (first !== undefined && found.some(({ name }) => !sameName(name, first.name))) {
    refuse(`can mean several people: ${found.map(({ name }) => name).join(', ')}`);
  } else {
    const moved = found.find(({ address }) => address !== null && !sameAddress(address, grantee));
    if (moved !== undefined) {
      refuse(`can mean the person who now has the address ${moved.address}, or a new holder of ${grantee}`);
    }
  }
}

/** Whether the binding already is the role of the person with this name or address. */
export function isRoleOf(binding: Grantee, issuer: IssuerRules, grantee: string): boolean {
  const named = granteeOf(binding, issuer);
  if (named === undefined) {
    return false;
  }
  const { subject = null, address = null } = binding;
  return (
    sameName(named, grantee) ||
    sameAddress(address, grantee) ||
    (subject !== null && nameIn(subject) === grantee)
  );
}
