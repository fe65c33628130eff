import { randomBytes } from 'node:crypto';
import type { CertificateAndKey } from '../../domain/machine-config/secrets/secrets-bundle';
import { HOUR_MS } from '../../domain/shared/units';
import { exportKeyPem, generateKeyPair, importPrivateKey, signingAlgorithm, type KeyKind } from './key-pairs';
import { x509, type CryptoKey } from './webcrypto';

/** CAs are valid for ten years, as in Talos. */
export const CA_VALIDITY_MS = 87_600 * HOUR_MS;
/** A machine whose clock is behind, for example before its first NTP sync, must accept new CAs and leaves. */
const BACKDATE_MS = HOUR_MS;

export interface CaRequest {
  readonly kind: KeyKind;
  /** If absent, the subject is empty, as for the aggregator CA. */
  readonly organization?: string;
  readonly now: Date;
  readonly extensions?: readonly InstanceType<typeof x509.Extension>[];
}

export interface LeafRequest {
  readonly commonName?: string;
  /** Roles or groups, written as one multi-valued name component, as Go does. */
  readonly organizations?: readonly string[];
  readonly dnsNames?: readonly string[];
  readonly ipAddresses?: readonly string[];
  /** URI SANs, such as SPIFFE IDs. */
  readonly uris?: readonly string[];
  /** Talos refuses a client certificate whose extended usage is anything but exactly clientAuth. */
  readonly usage: 'client' | 'server' | 'both';
  readonly now: Date;
  readonly ttlMs: number;
  /** The key type; defaults to the CA's. */
  readonly kind?: KeyKind;
  /** Makes one more extension, which may depend on the certificate's key. */
  readonly extensionFor?: (publicKey: CryptoKey) => InstanceType<typeof x509.Extension>;
}

/** One issuing CA. Certificates are issued as Talos would: random serial, critical key usage, no basic constraints. */
export class CertificateAuthority {
  private constructor(
    readonly certificate: InstanceType<typeof x509.X509Certificate>,
    private readonly kind: KeyKind,
    private readonly privateKey: CryptoKey,
  ) {}

  static async create({ kind, organization, now, extensions = [] }: CaRequest): Promise<CertificateAndKey> {
    const keys = await generateKeyPair(kind);
    const certificate = await x509.X509CertificateGenerator.createSelfSigned({
      serialNumber: randomSerial(),
      name: organization === undefined ? [] : [{ O: [organization] }],
      notBefore: new Date(now.getTime() - BACKDATE_MS),
      notAfter: new Date(now.getTime() + CA_VALIDITY_MS),
      signingAlgorithm: signingAlgorithm(kind),
      keys,
      extensions: [
        new x509.BasicConstraintsExtension(true, undefined, true),
        new x509.KeyUsagesExtension(
          x509.KeyUsageFlags.digitalSignature | x509.KeyUsageFlags.keyCertSign,
          true,
        ),
        new x509.ExtendedKeyUsageExtension([
          x509.ExtendedKeyUsage.serverAuth,
          x509.ExtendedKeyUsage.clientAuth,
        ]),
        await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
        ...extensions,
      ],
    });
    return { crt: pemOf(certificate), key: exportKeyPem(keys) };
  }

  static async load({ crt, key }: CertificateAndKey): Promise<CertificateAuthority> {
    const { kind, privateKey } = await importPrivateKey(key);
    return new CertificateAuthority(new x509.X509Certificate(crt), kind, privateKey);
  }

  async issue(request: LeafRequest): Promise<CertificateAndKey> {
    const keys = await generateKeyPair(request.kind ?? this.kind);
    return { crt: await this.certify(keys.publicKey, request), key: exportKeyPem(keys) };
  }

  /**
   * A certificate for the key of a signing request. Names and usages come from `request` alone: what the applicant
   * wrote into the CSR is not trusted.
   * @throws Error when the CSR does not parse or is not signed by its own key.
   */
  async signCsr(csrPem: string, request: Omit<LeafRequest, 'kind'>): Promise<string> {
    const csr = new x509.Pkcs10CertificateRequest(csrPem);
    if (!(await csr.verify())) {
      throw new Error('the certificate signing request is not signed by its own key');
    }
    // The library's types need a global CryptoKey, which Node's types do not declare.
    return this.certify((await csr.publicKey.export()) as CryptoKey, request);
  }

  /**
   * Signs another CA's key, so that clients of this CA accept that one's servers. Verifiers apply a CA's extended usage
   * to its whole chain, so no client can authenticate through this certificate.
   */
  async crossSign(successorPem: string): Promise<string> {
    const successor = new x509.X509Certificate(successorPem);
    const kept = successor.extensions.filter((one) => !(one instanceof x509.ExtendedKeyUsageExtension));
    const certificate = await x509.X509CertificateGenerator.create({
      serialNumber: randomSerial(),
      subject: successor.subjectName,
      issuer: this.certificate.subjectName,
      notBefore: successor.notBefore,
      notAfter: successor.notAfter,
      signingKey: this.privateKey,
      publicKey: successor.publicKey,
      signingAlgorithm: signingAlgorithm(this.kind),
      extensions: [
        ...kept,
        new x509.ExtendedKeyUsageExtension(extendedUsage('server')),
        await this.authorityKeyIdentifier(),
      ],
    });
    return pemOf(certificate);
  }

  private async certify(publicKey: CryptoKey, request: LeafRequest): Promise<string> {
    const { now, ttlMs } = request;
    const certificate = await x509.X509CertificateGenerator.create({
      serialNumber: randomSerial(),
      subject: new x509.Name(subjectOf(request)),
      issuer: this.certificate.subjectName,
      notBefore: new Date(now.getTime() - BACKDATE_MS),
      notAfter: new Date(now.getTime() + ttlMs),
      signingKey: this.privateKey,
      publicKey,
      signingAlgorithm: signingAlgorithm(this.kind),
      extensions: [
        new x509.KeyUsagesExtension(keyUsage(publicKey), true),
        new x509.ExtendedKeyUsageExtension(extendedUsage(request.usage)),
        ...alternativeNames(request),
        ...(request.extensionFor === undefined ? [] : [request.extensionFor(publicKey)]),
        await this.authorityKeyIdentifier(),
      ],
    });
    return pemOf(certificate);
  }

  /** Uses the issuer's own key identifier if it has one, because some CAs have random ones. */
  private async authorityKeyIdentifier(): Promise<InstanceType<typeof x509.AuthorityKeyIdentifierExtension>> {
    const own = this.certificate.getExtension(x509.SubjectKeyIdentifierExtension);
    return own === null
      ? x509.AuthorityKeyIdentifierExtension.create(await this.certificate.publicKey.export())
      : new x509.AuthorityKeyIdentifierExtension(own.keyId);
  }
}

/** A random positive serial number of exactly 16 bytes. */
function randomSerial(): string {
  const bytes = randomBytes(16);
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return bytes.toString('hex');
}

const pemOf = (certificate: InstanceType<typeof x509.X509Certificate>): string =>
  `${certificate.toString('pem').trimEnd()}\n`;

/** The library reads quotes and escapes in a plain string, which would let `a"b"` become the name `b`. */
function subjectOf({
  commonName,
  organizations = [],
}: LeafRequest): Record<string, { utf8String: string }[]>[] {
  return [
    ...(organizations.length > 0
      ? [{ O: [...organizations].sort().map((utf8String) => ({ utf8String })) }]
      : []),
    ...(commonName === undefined ? [] : [{ CN: [{ utf8String: commonName }] }]),
  ];
}

/** Ed25519 keys cannot encipher. */
function keyUsage(publicKey: CryptoKey): x509.KeyUsageFlags {
  const { digitalSignature, keyEncipherment } = x509.KeyUsageFlags;
  const both = (digitalSignature | keyEncipherment) as x509.KeyUsageFlags;
  return publicKey.algorithm.name === 'Ed25519' ? digitalSignature : both;
}

function extendedUsage(usage: LeafRequest['usage']): string[] {
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
  return [...(usage === 'client' ? [] : [serverAuth]), ...(usage === 'server' ? [] : [clientAuth])];
}

function alternativeNames({
  dnsNames = [],
  ipAddresses = [],
  uris = [],
}: LeafRequest): InstanceType<typeof x509.Extension>[] {
  const names = [
    ...dnsNames.map((value) => ({ type: 'dns' as const, value })),
    ...ipAddresses.map((value) => ({ type: 'ip' as const, value })),
    ...uris.map((value) => ({ type: 'url' as const, value })),
  ];
  return names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)];
}
