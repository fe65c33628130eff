/** Keeps a listener's certificate valid, although the process may outlive it and the clock may step. */
import { isFromFuture } from '../domain/shared/clock-skew';
import { DAY_MS } from '../domain/shared/units';
import type { CertificateWithKey } from '../modules/providers/agents/provider-ca';

const CHECK_MS = 10_000;

export interface ServerIdentity extends CertificateWithKey {
  readonly caPem: string;
}

export interface ServerCertificateSource {
  readonly caPem: () => Promise<string>;
  readonly certificate: () => Promise<CertificateWithKey>;
  readonly onFault: (what: string, error: unknown) => void;
  /** The age at which a certificate is renewed; a day by default. */
  readonly renewMs?: number;
}

export class ServerCertificate {
  private issuedAt = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly source: ServerCertificateSource) {}

  async issue(): Promise<ServerIdentity> {
    const startedAt = Date.now();
    const identity = { caPem: await this.source.caPem(), ...(await this.source.certificate()) };
    this.issuedAt = startedAt;
    return identity;
  }

  /** Passes each renewed certificate to `use`, until `stop`. */
  keepRenewed(use: (identity: ServerIdentity) => void): void {
    const { renewMs = DAY_MS, onFault } = this.source;
    const check = async (): Promise<void> => {
      const now = Date.now();
      if (now - this.issuedAt >= renewMs || isFromFuture(this.issuedAt, now)) {
        use(await this.issue());
      }
    };
    this.timer = setInterval(
      () => void check().catch((error: unknown) => onFault('server certificate renewal', error)),
      Math.min(renewMs, CHECK_MS),
    ).unref();
  }

  stop(): void {
    clearInterval(this.timer);
  }
}
