import { LRUCache } from 'lru-cache';
import { isIP } from 'node:net';
import {
  needsSigningKey,
  newestKubernetesCa,
  rotateCas,
} from '../../domain/machine-config/secrets/rotate-cas';
import type { RotationScope, SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import { DomainError } from '../../domain/shared/errors';
import { DAY_MS } from '../../domain/shared/units';
import { ClusterSecrets, type InheritedSecrets } from '../../reconcile/ports/cluster-secrets';
import type { SecretRepository } from '../../reconcile/ports/secret.repository';
import { CertificateAuthority } from '../pki/certificate-authority';
import { generateFreshSecrets, generateSecretsBundle } from '../pki/generate-secrets-bundle';

/** Clusters are reconciled in turn, so a cache smaller than the number of changing clusters would never hit. */
const CACHED_BUNDLES = 5_000;
/** Cached bundles expire, because another process may have deleted them. */
const CACHED_MS = 5 * 60_000;

/** The lifetime of Talos's own certificate for an API server. */
const SERVING_TTL_MS = 365 * DAY_MS;

export interface StoredClusterSecretsOptions {
  readonly store: SecretRepository;
  readonly serviceAccountKeys: { take(): Promise<string> };
  readonly now: () => Date;
}

const revisionOf = ({ revision }: SecretsBundle): number => revision ?? 0;
const bytesOf = (bundle: SecretsBundle): Buffer => Buffer.from(JSON.stringify(bundle));
const nameOf = (clusterId: string): string => `cluster:${clusterId}`;

/** Reads a cluster's secrets without keeping them in memory. */
export async function readClusterSecrets(store: SecretRepository, clusterId: string): Promise<SecretsBundle> {
  const stored = await store.get(nameOf(clusterId));
  if (stored === undefined) {
    throw new DomainError('not-found', 'CLUSTER_SECRETS_MISSING', "the cluster's secrets do not exist");
  }
  return JSON.parse(Buffer.from(stored).toString('utf8')) as SecretsBundle;
}

export class StoredClusterSecrets extends ClusterSecrets {
  private readonly cache: LRUCache<string, SecretsBundle>;
  /** One generation at a time per cluster, because a bundle costs seconds of CPU. */
  private readonly making = new Map<string, Promise<void>>();

  constructor(private readonly options: StoredClusterSecretsOptions) {
    super();
    const now = () => options.now().getTime();
    this.cache = new LRUCache({ max: CACHED_BUNDLES, ttl: CACHED_MS, perf: { now }, ttlResolution: 0 });
  }

  ensure(clusterId: string, talosVersion: string, heritage?: InheritedSecrets): Promise<void> {
    const running = this.making.get(clusterId);
    if (running !== undefined) {
      return running;
    }
    const made = this.make(clusterId, talosVersion, heritage).finally(() => this.making.delete(clusterId));
    this.making.set(clusterId, made);
    return made;
  }

  async has(clusterId: string): Promise<boolean> {
    return (await this.options.store.revisionOf(nameOf(clusterId))) !== undefined;
  }

  async load(clusterId: string, revision?: number): Promise<SecretsBundle> {
    const wanted = revision ?? (await this.options.store.revisionOf(nameOf(clusterId)));
    const cached = this.cache.get(clusterId);
    if (cached !== undefined && revisionOf(cached) === wanted) {
      return cached;
    }
    const bundle = await readClusterSecrets(this.options.store, clusterId);
    if (revision !== undefined && revisionOf(bundle) !== revision) {
      const message = "the cluster's CAs have changed";
      throw new DomainError('stale', 'CLUSTER_SECRETS_REPLACED', message);
    }
    this.cache.set(clusterId, bundle);
    return bundle;
  }

  async turn(
    clusterId: string,
    revision: number,
    scope: RotationScope | undefined,
    isUnderstood: (next: SecretsBundle) => Promise<boolean>,
  ): Promise<void> {
    const bundle = await readClusterSecrets(this.options.store, clusterId);
    if (revisionOf(bundle) !== revision) {
      return;
    }
    const { serviceAccountKeys, now } = this.options;
    const signingKey = needsSigningKey(bundle, scope) ? await serviceAccountKeys.take() : undefined;
    const next = rotateCas(bundle, await generateFreshSecrets(bundle, now(), signingKey), scope);
    if (await isUnderstood(next)) {
      await this.options.store.replace(nameOf(clusterId), revision, bytesOf(next));
    }
  }

  async issueServingCertificate(bundle: SecretsBundle, names: readonly string[]): Promise<string> {
    const ca = await CertificateAuthority.load(newestKubernetesCa(bundle));
    const { crt, key } = await ca.issue({
      commonName: 'kube-apiserver',
      organizations: ['kube-master'],
      dnsNames: names.filter((name) => isIP(name) === 0),
      ipAddresses: names.filter((name) => isIP(name) !== 0),
      usage: 'server',
      now: this.options.now(),
      ttlMs: SERVING_TTL_MS,
    });
    return crt + key;
  }

  async destroy(clusterId: string): Promise<void> {
    this.cache.delete(clusterId);
    await this.options.store.delete(nameOf(clusterId));
  }

  private async make(clusterId: string, talosVersion: string, heritage?: InheritedSecrets): Promise<void> {
    const { store, serviceAccountKeys, now } = this.options;
    if (await this.has(clusterId)) {
      return;
    }
    const made = await generateSecretsBundle(talosVersion, serviceAccountKeys, now());
    await store.putIfAbsent(nameOf(clusterId), bytesOf({ ...made, ...heritage }), { clusterId });
  }
}
