import 'reflect-metadata'; // must come before @peculiar/x509, which throws without it
import { createPrivateKey, KeyObject, webcrypto, X509Certificate } from 'node:crypto';
import * as x509 from '@peculiar/x509';

x509.cryptoProvider.set(webcrypto);

const KEY = { name: 'ECDSA', namedCurve: 'P-256' } as const;
const SIGNATURE = { name: 'ECDSA', hash: 'SHA-256' } as const;

/** The minimum delay before a renewal, so that a short-lived certificate causes no busy loop. */
const SHORTEST_RENEWAL_MS = 500;

export interface AgentIdentity {
  readonly keyPem: string;
  readonly certificatePem: string;
  /** The CA sent by the server. Trusted in addition to the CA file, to allow rotation. */
  readonly caPem: string;
  readonly agentId: string;
  readonly providerId: string;
}

export interface KeyWithRequest {
  readonly keyPem: string;
  readonly certificateRequestPem: string;
}

/** Generates a new key and its CSR. The key never leaves this host. */
export async function createCertificateRequest(agentName: string): Promise<KeyWithRequest> {
  const keys = await webcrypto.subtle.generateKey(KEY, true, ['sign', 'verify']);
  const request = await x509.Pkcs10CertificateRequestGenerator.create({
    name: [{ CN: [agentName] }],
    keys,
    signingAlgorithm: SIGNATURE,
  });
  return {
    keyPem: KeyObject.from(keys.privateKey).export({ format: 'pem', type: 'pkcs8' }).toString(),
    certificateRequestPem: request.toString('pem'),
  };
}

/** Why the server could not accept this identity, or undefined. Without `now`, its expiry is not checked. */
export function identityProblem(identity: AgentIdentity, caPem: string, now?: Date): string | undefined {
  try {
    const certificate = new X509Certificate(identity.certificatePem);
    if (!certificate.checkPrivateKey(createPrivateKey(identity.keyPem))) {
      return 'its key belongs to another certificate';
    }
    if (now !== undefined && now.getTime() >= Date.parse(certificate.validTo)) {
      return 'its certificate has expired';
    }
    const roots = certificatesOf(caPem);
    if (!roots.some((root) => certificate.checkIssued(root) && certificate.verify(root.publicKey))) {
      return 'its certificate comes from another installation';
    }
    return undefined;
  } catch {
    return 'it cannot be read';
  }
}

/** Renews at 50-70% of the lifetime, so that agents that joined together do not renew together. */
export function renewalTime(certificatePem: string, now: Date): Date {
  const certificate = new X509Certificate(certificatePem);
  const from = Date.parse(certificate.validFrom);
  const lifetime = Date.parse(certificate.validTo) - from;
  const at = from + lifetime * (0.5 + Math.random() * 0.2);
  return new Date(Math.max(at, now.getTime() + SHORTEST_RENEWAL_MS));
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

export function certificatesOf(pem: string): X509Certificate[] {
  return [...pem.matchAll(CERTIFICATE)].map(([text]) => new X509Certificate(text));
}
