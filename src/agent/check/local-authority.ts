/** An in-memory CA for the local test server and its agents. */
import 'reflect-metadata'; // must come before @peculiar/x509, which throws without it
import { createPrivateKey, randomBytes, webcrypto } from 'node:crypto';
import * as x509 from '@peculiar/x509';

x509.cryptoProvider.set(webcrypto);

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const LIFETIME_MS = 24 * 3_600_000;
/** Certificates are backdated by this much to allow for clock skew. */
const LEEWAY_MS = 60_000;

export interface ServerPair {
  readonly private_key: Buffer;
  readonly cert_chain: Buffer;
}

export interface SignedCertificate {
  readonly certificatePem: string;
  readonly serial: string;
  readonly expiresAt: Date;
}

export class LocalAuthority {
  private constructor(
    private readonly certificate: x509.X509Certificate,
    private readonly keys: webcrypto.CryptoKeyPair,
  ) {}

  static async create(): Promise<LocalAuthority> {
    const keys = await newKeys();
    const certificate = await x509.X509CertificateGenerator.createSelfSigned({
      serialNumber: newSerial(),
      name: 'CN=Quorate provider check',
      notBefore: new Date(Date.now() - LEEWAY_MS),
      notAfter: new Date(Date.now() + LIFETIME_MS),
      signingAlgorithm: ALGORITHM,
      keys,
      extensions: [
        new x509.BasicConstraintsExtension(true, undefined, true),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
      ],
    });
    return new LocalAuthority(certificate, keys);
  }

  get pem(): string {
    return this.certificate.toString('pem');
  }

  async serverPair(): Promise<ServerPair> {
    const keys = await newKeys();
    const names = new x509.SubjectAlternativeNameExtension([
      { type: 'dns', value: 'localhost' },
      { type: 'ip', value: '127.0.0.1' },
    ]);
    const leaf = await this.issue(keys.publicKey, x509.ExtendedKeyUsage.serverAuth, LIFETIME_MS, names);
    const der = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey));
    const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
    return {
      private_key: Buffer.from(key.export({ format: 'pem', type: 'pkcs8' })),
      cert_chain: Buffer.from(leaf.toString('pem')),
    };
  }

  /** Returns undefined if the CSR is malformed or not signed by its own key. */
  async signAgent(requestPem: string, ttlMs: number): Promise<SignedCertificate | undefined> {
    let request: x509.Pkcs10CertificateRequest;
    try {
      request = new x509.Pkcs10CertificateRequest(requestPem);
      if (!(await request.verify())) {
        return undefined;
      }
    } catch {
      return undefined;
    }
    const leaf = await this.issue(request.publicKey, x509.ExtendedKeyUsage.clientAuth, ttlMs);
    const serial = leaf.serialNumber.toLowerCase();
    return { certificatePem: leaf.toString('pem'), serial, expiresAt: leaf.notAfter };
  }

  private issue(
    publicKey: x509.PublicKey | webcrypto.CryptoKey,
    usage: x509.ExtendedKeyUsage,
    ttlMs: number,
    ...more: x509.Extension[]
  ): Promise<x509.X509Certificate> {
    return x509.X509CertificateGenerator.create({
      serialNumber: newSerial(),
      // The subject must differ from the CA's, or the certificate counts as self-signed.
      subject: 'CN=issued for the provider check',
      issuer: this.certificate.subjectName,
      // Certificate times are whole seconds, so a short-lived one must not be backdated.
      notBefore: new Date(Date.now() - (ttlMs > LEEWAY_MS ? LEEWAY_MS : 0)),
      notAfter: new Date(Date.now() + ttlMs),
      publicKey,
      signingKey: this.keys.privateKey,
      signingAlgorithm: ALGORITHM,
      extensions: [
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
        new x509.ExtendedKeyUsageExtension([usage]),
        ...more,
      ],
    });
  }
}

const newKeys = (): Promise<webcrypto.CryptoKeyPair> =>
  webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);

/** A positive serial number without a leading zero, which some parsers drop. */
const newSerial = (): string => `01${randomBytes(14).toString('hex')}`;
