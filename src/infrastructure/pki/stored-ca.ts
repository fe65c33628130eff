import { isIP } from 'node:net';
import type { CertificateAndKey } from '../../domain/machine-config/secrets/secrets-bundle';
import type { CertificateWithKey } from '../../modules/providers/agents/provider-ca';
import type { SecretRepository } from '../../reconcile/ports/secret.repository';
import { CertificateAuthority } from './certificate-authority';

/** Server certificates are renewed at each start; replicas are assumed to restart within a month. */
const SERVER_TTL_MS = 90 * 24 * 3_600_000;

export interface StoredCaOptions {
  readonly store: SecretRepository;
  readonly now: () => Date;
  readonly secret: string;
  /** The subject of the CA and its server certificates. */
  readonly name: string;
}

/** A listener's CA: created on first use, stored as a secret, and shared by all replicas. */
export class StoredCa {
  private loaded: Promise<{ pem: string; authority: CertificateAuthority }> | undefined;

  constructor(private readonly options: StoredCaOptions) {}

  async pem(): Promise<string> {
    return (await this.load()).pem;
  }

  async authority(): Promise<CertificateAuthority> {
    return (await this.load()).authority;
  }

  /** Issues a server certificate for these DNS names and IP addresses. */
  async issueServerCertificate(names: readonly string[]): Promise<CertificateWithKey> {
    const authority = await this.authority();
    const { crt, key } = await authority.issue({
      commonName: this.options.name,
      dnsNames: names.filter((name) => isIP(name) === 0),
      ipAddresses: names.filter((name) => isIP(name) !== 0),
      usage: 'server',
      now: this.options.now(),
      ttlMs: SERVER_TTL_MS,
    });
    return { certificatePem: crt, keyPem: key };
  }

  async exists(): Promise<boolean> {
    return (await this.options.store.revisionOf(this.options.secret)) !== undefined;
  }

  /** Stores a new CA, and returns its certificate. Running processes keep the old one. */
  async replace(): Promise<string> {
    const { store, secret } = this.options;
    if (!(await store.replace(secret, (await store.revisionOf(secret)) ?? 0, await this.create()))) {
      throw new Error('the CA was replaced by another command at the same time');
    }
    this.loaded = undefined;
    return this.pem();
  }

  private async create(): Promise<Buffer> {
    const { name: organization, now } = this.options;
    return Buffer.from(
      JSON.stringify(await CertificateAuthority.create({ kind: 'p256', organization, now: now() })),
    );
  }

  private load(): Promise<{ pem: string; authority: CertificateAuthority }> {
    this.loaded ??= this.make().catch((error: unknown) => {
      this.loaded = undefined;
      throw error;
    });
    return this.loaded;
  }

  /** If replicas race, the first stored CA wins. */
  private async make(): Promise<{ pem: string; authority: CertificateAuthority }> {
    const { store, secret } = this.options;
    const stored = (await store.get(secret)) ?? (await store.putIfAbsent(secret, await this.create()));
    const pair = JSON.parse(Buffer.from(stored).toString('utf8')) as CertificateAndKey;
    return { pem: pair.crt, authority: await CertificateAuthority.load(pair) };
  }
}
