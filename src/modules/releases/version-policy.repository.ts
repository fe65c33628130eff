import type { PolicyPart } from '../../domain/version/version-policy';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export const POLICY_SCOPES = ['installation', 'tier', 'tenant'] as const;
export type PolicyScope = (typeof POLICY_SCOPES)[number];

export interface PolicyKey {
  readonly scope: PolicyScope;
  /** A tier name, a tenant ID, or empty for the installation. */
  readonly subject: string;
}

export interface PolicyRow {
  readonly policy: PolicyPart;
  readonly version: number;
  readonly updatedBy: string;
  readonly updatedAt: Date;
}

export interface PolicyWrite {
  readonly policy: PolicyPart;
  readonly updatedBy: string;
  readonly updatedAt: Date;
}

/** Stores version policies, in a transaction of the platform tenant. */
export abstract class VersionPolicyRepository {
  abstract find(tx: TenantTx, key: PolicyKey): Promise<PolicyRow | undefined>;
  /** Locks this policy until the transaction ends, even if it does not exist yet. */
  abstract lock(tx: TenantTx, key: PolicyKey): Promise<PolicyRow | undefined>;
  abstract write(tx: TenantTx, key: PolicyKey, write: PolicyWrite): Promise<PolicyRow>;
}
