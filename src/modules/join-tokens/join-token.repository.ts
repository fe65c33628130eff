import type { Labels } from '../../domain/machine/select-machines';
import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface JoinTokenRow {
  readonly id: string;
  readonly labels: Labels;
  readonly createdBy: string;
  readonly createdAt: Date;
  readonly expiresAt: Date;
  readonly revokedAt: Date | null;
}

export abstract class JoinTokenRepository {
  /** Lists join tokens, newest first. */
  abstract list(tx: TenantTx, page: PageRequest): Promise<Page<JoinTokenRow>>;
  /** Throws JOIN_TOKEN_NOT_FOUND. */
  abstract get(tx: TenantTx, id: string): Promise<JoinTokenRow>;
  /** Stores a token and deletes long-ended ones. Returns the number of active tokens. */
  abstract create(tx: TenantTx, token: JoinTokenRow): Promise<number>;
  /** Returns false if the token was already revoked. Throws JOIN_TOKEN_NOT_FOUND. */
  abstract revoke(tx: TenantTx, id: string): Promise<boolean>;
}
