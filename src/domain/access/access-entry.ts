/** One way into a tenant that is valid now, or that becomes valid without a further decision. */
import type { NamedCluster } from './principal';
import type { AccessRole } from './roles';

/** In the order of the list. `person` is a role for one person, and `group` a role for a group of an identity provider. */
export const ACCESS_KINDS = [
  'group',
  'person',
  'login',
  'token',
  'invitation',
  'provider-join-token',
  'machine-join-token',
  'support-session',
] as const;
export type AccessKind = (typeof ACCESS_KINDS)[number];

export interface AccessEntry {
  readonly tenantId: string;
  readonly tenant: string;
  readonly kind: AccessKind;
  /** What its own route takes: the name of a token or a login, and otherwise its ID. */
  readonly id: string;
  readonly name: string;
  /** The person who holds it, as in `resolve-person.ts`. Null for a group, a join token and a support session. */
  readonly holder: string | null;
  /** A person's address, or the one to which an unbound role was granted. */
  readonly address: string | null;
  readonly role: AccessRole | null;
  readonly clusters: readonly NamedCluster[] | null;
  readonly preview: boolean;
  /** An actor. Null if the installation created it, or the audit log does not say. */
  readonly createdBy: string | null;
  /** The actors who may know a token's secret because they rotated it. */
  readonly rotatedBy: readonly string[];
  /** A first-admin, recovery or invitation token, which belongs to its holder. */
  readonly isPersonal: boolean;
  /** A member's admin role with which nobody is known to have signed in. Its group or address may be mistyped. */
  readonly isUnproven: boolean;
  readonly createdAt: Date;
  readonly lastUsedAt: Date | null;
  readonly validFrom: Date | null;
  readonly expiresAt: Date | null;
}

/** Identifies an entry among those of all tenants. */
export const keyOf = ({ tenant, kind, id }: AccessEntry): string => `${tenant}/${kind}/${id}`;
