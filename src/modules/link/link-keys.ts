/** Tokens and keys that are derived from the link's one stored secret. A forged token is refused without a query. */
import { hkdfSync } from 'node:crypto';
import { DerivedKeys } from '../../platform/http/derived-keys';

/** A tenant's join token, the join token of one machine request, and the identity of one machine. */
const PREFIXES = { join: 'qm_', request: 'qr_', identity: 'qi_' } as const;
export type TokenKind = keyof typeof PREFIXES;

export class LinkKeys {
  private readonly signer: DerivedKeys;

  constructor(private readonly secret: Uint8Array) {
    this.signer = new DerivedKeys(this.derive('tokens').toString('base64'));
  }

  get wireGuardKey(): string {
    return this.derive('wireguard').toString('base64');
  }

  diskKey(linkId: string): Buffer {
    return this.derive(`disk/${linkId}`);
  }

  /** The secret with which a provider signs join tokens. */
  signingSecret(providerId: string, revision: number): string {
    return `qk_${this.derive(`signing/${providerId}/${revision}`).toString('base64url')}`;
  }

  token(kind: TokenKind, id: string): string {
    return `${PREFIXES[kind]}${id}.${this.signer.mac(kind, id)}`;
  }

  /** A request's first token has no revision, as in earlier releases. */
  requestToken(requestId: string, revision: number): string {
    return this.token('request', revision === 0 ? requestId : `${requestId}.${revision}`);
  }

  /** Returns the token's ID, or undefined if the token is forged or of another kind. */
  verify(kind: TokenKind, token = ''): string | undefined {
    const [, prefix, id = '', mac = ''] = /^(q._)([0-9a-f-]{36}(?:\.\d+)?)\.([\w-]+)$/.exec(token) ?? [];
    return prefix === PREFIXES[kind] && this.signer.macFits(kind, id, mac) ? id : undefined;
  }

  private derive(purpose: string): Buffer {
    return Buffer.from(hkdfSync('sha256', this.secret, '', `quorate/link/${purpose}`, 32));
  }
}

export abstract class LinkKeyRepository {
  /** Loads the link keys, creating their secret on first use. */
  abstract load(): Promise<LinkKeys>;
}
