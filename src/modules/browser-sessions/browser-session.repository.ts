import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface NewBrowserSession {
  readonly id: string;
  readonly tokenId: string;
  readonly hash: Uint8Array<ArrayBuffer>;
  /** When the session was opened; null while its sign-in link is unused. */
  readonly openedAt: Date | null;
  readonly seenAt: Date;
  readonly expiresAt: Date;
}

export abstract class BrowserSessionRepository {
  /** Stores a session, and deletes the tenant's expired ones. */
  abstract create(tx: TenantTx, session: NewBrowserSession): Promise<void>;
  /** Consumes a sign-in link. Returns false if it is used or expired. */
  abstract followLink(tx: TenantTx, hash: Uint8Array<ArrayBuffer>, at: Date): Promise<boolean>;
  abstract end(tx: TenantTx, id: string): Promise<void>;
}
