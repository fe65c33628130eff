import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface NewBrowserSession {
  readonly id: string;
  readonly tokenId: string;
  readonly hash: Uint8Array<ArrayBuffer>;
  /** null for an unused sign-in link. */
  readonly openedAt: Date | null;
  readonly seenAt: Date;
  readonly expiresAt: Date;
}

/** A tenant's browser sessions and sign-in links. */
export abstract class BrowserSessionRepository {
  /** Also deletes the tenant's expired sessions. */
  abstract create(tx: TenantTx, session: NewBrowserSession): Promise<void>;
  /** False if the link is used or expired. */
  abstract followLink(tx: TenantTx, hash: Uint8Array<ArrayBuffer>, at: Date): Promise<boolean>;
  abstract end(tx: TenantTx, id: string): Promise<void>;
}
