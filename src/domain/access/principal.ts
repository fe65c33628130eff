/** The caller: a token, its role and its tenant. */
import { supportRoleOn, type ClusterRef, type SupportGrant } from './support-grant';
import type { AccessRole } from './roles';

export interface Principal {
  readonly tokenId: string;
  /** The token's or user's name, as shown in audit entries and operations. */
  readonly name: string;
  readonly isPerson?: boolean;
  /** A person's groups at the time of the login, as `issuer:group`. */
  readonly groups?: readonly string[];
  readonly tenantId: string;
  readonly tenantName: string;
  readonly role: AccessRole;
  readonly isPlatform: boolean;
  /** Set while the token's tenant is suspended. */
  readonly suspension?: Suspension;
  /** When the token expires, or the grace period of the caller's secret ends; absent for never. */
  readonly expiresAt?: Date;
  /** Which of the token's secrets the caller has, or opened its session with. Absent for support sessions. */
  readonly secretId?: string;
  /** Set if the caller uses the console. */
  readonly browserSession?: { readonly id: string; readonly expiresAt: Date };
  /** The support session, if the caller is an operator using one. */
  readonly support?: SupportGrant;
  /** Limits the token to these clusters; absent for the whole tenant. */
  readonly clusters?: readonly NamedCluster[];
  /** It may preview the template of every cluster, in a reduced form where its role would not. */
  readonly mayPreview?: boolean;
}

export interface NamedCluster {
  /** The cluster ID, which distinguishes clusters that reuse a name. In a grant, see also cluster-patterns.ts. */
  readonly id: string;
  readonly name: string;
}

/** What a credential records of the caller who opens it. */
export interface Opener {
  readonly tokenId: string;
  readonly secretId: string;
}

export function openerOf({ tokenId, secretId }: Principal): Opener {
  if (secretId === undefined) {
    throw new Error('only a caller with an API token or a login can open a credential');
  }
  return { tokenId, secretId };
}

/** The caller's role on one cluster. A support session may be elevated on some clusters only. */
export const roleOn = ({ role, support }: Principal, cluster: ClusterRef): AccessRole =>
  support === undefined ? role : supportRoleOn(support, cluster);

export interface Suspension {
  readonly by: string;
  /** The time, in ISO 8601. */
  readonly at: string;
  readonly reason: string;
}

export interface TenantRef {
  readonly id: string;
  readonly name: string;
  readonly suspension?: Suspension | null | undefined;
  readonly deletedAt?: Date | null;
}
