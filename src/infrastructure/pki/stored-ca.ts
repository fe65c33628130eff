import { hkdfSync } from 'node:crypto';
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

interface Loaded {
  readonly pair: CertificateAndKey;
  readonly authority: CertificateAuthority;
}

/** A listener's CA: created on first use, stored as a secret, and shared by all replicas. */
export class StoredCa {
  private loaded: Promise<Loaded> | undefined;

  constructor(private readonly options: StoredCaOptions) {}

  async pem(): Promise<string> {
    return (await this.load()).pair.crt;
  }

  async authority(): Promise<CertificateAuthority> {
    return (await this.load()).authority;
  }

  /** A 256-bit key for one purpose, which is replaced together with the CA. */
  async derivedKey(purpose: string): Promise<Buffer> {
    return Buffer.from(hkdfSync('sha256', (await this.load()).pair.key, '', purpose, 32));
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

  private load(): Promise<Loaded> {
    this.loaded ??= this.make().catch((error: unknown) => {
      this.loaded = undefined;
      throw error;
    });
    return this.loaded;
  }

  /** If replicas race, the first stored CA wins. */
  private async make(): Promise<Loaded> {
    const { store, secret } = this.options;
    const stored = (await store.get(secret)) ?? (await store.putIfAbsent(secret, await this.create()));
    const pair = JSON.parse(Buffer.from(stored).toString('utf8')) as CertificateAndKey;
    return { pair, authority: await CertificateAuthority.load(pair) };
  }
}
