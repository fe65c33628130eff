import type { AuditAction } from '../domain/audit/audit-actions';
import type { TenantTx } from './tenant-unit-of-work';

export interface AuditEntry {
  /** The actor, such as `token:<name>`, `platform:<name>`, `agent:<name>` or `reconciler`. */
  readonly actor: string;
  /** An action, such as `cluster.create` or `token.revoke`. */
  readonly action: string;
  /** The target object, such as `cluster/demo`. */
  readonly object: string;
  readonly outcome: 'allowed' | 'denied' | 'failed';
  readonly requestId: string;
  /** Details hold only keys and numbers, never a secret. */
  readonly detail?: Readonly<Record<string, unknown>>;
}

/** Append-only, hash-chained per tenant: each row's hash covers the one before it. */
export abstract class AuditLog {
  /** The same transaction copies an operator's entry to the platform's log. */
  abstract append(tx: TenantTx, entry: AuditEntry): Promise<void>;

  /** Records an action that was carried out. */
  allowed(
    tx: TenantTx,
    { actor, requestId }: Pick<AuditEntry, 'actor' | 'requestId'>,
    action: AuditAction,
    object: string,
    detail?: AuditEntry['detail'],
  ): Promise<void> {
    return this.append(tx, {
      actor,
      requestId,
      action,
      object,
      outcome: 'allowed',
      ...(detail && { detail }),
    });
  }
}
