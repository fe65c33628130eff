/** The secrets of one cluster, in the shape of Talos's secrets.yaml. Values are PEM text, not base64. */
import { z } from 'zod';
import type { Stored } from '../../shared/stored';

export interface CertificateAndKey {
  /** The PEM certificate, with its trailing newline. */
  readonly crt: string;
  /** The PEM key. Ed25519 keys use Talos's label `ED25519 PRIVATE KEY`. */
  readonly key: string;
}

/** The CAs that a rotation replaces: those of the Talos API and of Kubernetes, and if it can, the aggregator's. */
export interface Authorities<T = CertificateAndKey> {
  readonly os: T;
  readonly k8s: T;
  readonly k8sAggregator?: T;
}

/** The public halves of the service-account signing key that a rotation replaces, and of its successor, as PEM. */
export interface VerifyingKeys {
  readonly old: string;
  readonly new: string;
}

export interface SecretsBundle {
  /** How many CA rotation phases these secrets have been through; absent if none. */
  readonly revision?: number;
  readonly cluster: { readonly id: string; readonly secret: string };
  readonly bootstrapToken: string;
  readonly secretboxEncryptionSecret: string;
  readonly trustdToken: string;
  readonly certs: {
    readonly etcd: CertificateAndKey;
    readonly k8s: CertificateAndKey;
    readonly k8sAggregator: CertificateAndKey;
    /** The key that signs Kubernetes service-account tokens: RSA 4096, as PKCS#1 PEM. */
    readonly k8sServiceAccountKey: string;
    readonly os: CertificateAndKey;
  };
  /** During a CA rotation, the new CAs and signing key that are trusted but do not sign yet. */
  readonly next?: Authorities & { readonly k8sServiceAccountKey?: string };
  /** During a CA rotation, the PEM certificates of old CAs that are still trusted but no longer issue certificates. */
  readonly former?: Authorities<string>;
  /** In the first two phases of a rotation that replaces the signing key. */
  readonly verifyingKeys?: VerifyingKeys;
  /** In the first phase of a rotation, the replaced secrets that some machines still have. */
  readonly retiring?: Partial<Pick<SecretsBundle, RetiringSecret>>;
  /** The PEM certificates in which a Kubernetes CA signs its successor's key for servers, newest first. */
  readonly crossCertificates?: readonly string[];
}

/** Talos has no overlap for the trustd token and the discovery identity, so the order of the machines matters. */
export type RetiringSecret = 'trustdToken' | 'cluster';

/** The secrets that a rotation may bring in. */
export interface FreshSecrets extends Pick<SecretsBundle, 'bootstrapToken' | RetiringSecret> {
  readonly authorities: Required<Authorities>;
  /** Only for a rotation that replaces it, because it takes seconds to generate. */
  readonly signing?: { readonly key: string; readonly verifyingKeys: VerifyingKeys };
  /** The Kubernetes CA that is being replaced signs the new one's key. */
  readonly crossCertificate: string;
}

/** What a rotation replaces besides the CAs and the bootstrap token. It is chosen when the rotation begins. */
export const RotationScope = z.object({
  trustdToken: z.boolean(),
  discoveryIdentity: z.boolean(),
  /** This and `signingKey` are absent if a release up to 0.8.0 began the rotation. */
  aggregatorCa: z.boolean().optional(),
  signingKey: z.boolean().optional(),
});
export type RotationScope = Stored<typeof RotationScope>;
