/**
 * Quorate's machine requests as Omni's resources. The provider acts only on requests that carry its ID. A request that
 * needs work carries it only while the bridge holds its lease, so a restored record has no effect by itself. A provisioned
 * request always carries it, because some providers delete every VM whose request they cannot list.
 */
import { createHash } from 'node:crypto';
import { stringify } from 'yaml';
import {
  RequestSpec,
  RequestStatusSpec,
  RequestStatusSpec_Stage as Stage,
} from '../../../generated/proto/omni/omni';
import type { WorkRequest } from '../../sdk/infra-provider';
import {
  isOfKind,
  isPrivate,
  newResource,
  PATCH,
  PROVIDER_LABEL,
  REQUEST,
  REQUEST_LABEL,
  SET_LABEL,
  specOf,
  STATUS,
  TEARING_DOWN,
  type StoredResource,
} from './resource-kinds';
import type { ResourceStore } from './resource-store';

/** Identifies the secret that the request's token was signed with. */
const SECRET_ANNOTATION = 'quorate/signed-with';
const idOf = (secret: string): string => createHash('sha256').update(secret).digest('hex').slice(0, 16);

export class OmniRequests {
  /** The number of leases for each name. The work of a lost lease can end after the next one has begun. */
  private readonly leases = new Map<string, number>();
  /** The requests whose deletion was allowed during their current lease. */
  private readonly deleting = new Set<string>();

  constructor(
    private readonly store: ResourceStore,
    private readonly providerId: string,
  ) {}

  /**
   * Takes the provider's ID off the requests that an earlier bridge was working on, and returns their names.
   * Provisioned requests that lack it get it.
   */
  async suspendAll(): Promise<string[]> {
    const requests = this.store.find((one) => isOfKind(one, REQUEST));
    const mislabelled = requests.filter(
      (one) => PROVIDER_LABEL in one.metadata.labels !== this.isOffered(one),
    );
    await Promise.all(mislabelled.map(({ metadata }) => this.change(metadata.id)));
    return mislabelled
      .filter(({ metadata }) => PROVIDER_LABEL in metadata.labels)
      .map(({ metadata }) => metadata.id);
  }

  /** Within `work`, `open` and `tearDown` let the provider act on the request. */
  async whileLeased<T>(name: string, work: () => Promise<T>): Promise<T> {
    this.leases.set(name, (this.leases.get(name) ?? 0) + 1);
    try {
      return await work();
    } finally {
      const left = (this.leases.get(name) ?? 1) - 1;
      if (left > 0) {
        this.leases.set(name, left);
      } else {
        this.leases.delete(name);
        this.deleting.delete(name);
        // If this write fails, the state is lost, and its next holder calls `suspendAll`.
        this.change(name).catch(() => undefined);
      }
    }
  }

  /** Whether the request exists, but its VM cannot join: it is being deleted, or its token was revoked. */
  isObsolete(name: string, secret: string): boolean {
    const { metadata } = this.store.get({ ...REQUEST, id: name }) ?? {};
    return (
      metadata !== undefined &&
      (metadata.phase === TEARING_DOWN || metadata.annotations[SECRET_ANNOTATION] !== idOf(secret))
    );
  }

  /** Creates the request, or retries it with the template's current data. */
  async open(request: WorkRequest, data: object, secret: string): Promise<void> {
    const { name, talosVersion, clusterId = name, controlPlane } = request;
    // The provider does not write an error that equals the last one, so a new attempt must start without it.
    await this.store.modify({ ...STATUS, id: name }, (current) => {
      const status = this.statusOf(name);
      const cleared = { ...status, error: '', stage: Stage.PROVISIONING };
      return current === undefined || (status.error === '' && status.stage !== Stage.FAILED)
        ? current
        : { ...current, spec: specOf(RequestStatusSpec.encode(cleared).finish()) };
    });
    const spec = RequestSpec.encode({
      talosVersion: `v${talosVersion.replace(/^v/, '')}`,
      providerData: stringify(data),
    }).finish();
    const pointer = { ...REQUEST, id: name };
    const fresh = newResource(pointer, spec);
    // Providers spread the VMs of a set over their hosts. The suffixes are those of Omni's default sets.
    fresh.metadata.labels[SET_LABEL] = `${clusterId}-${controlPlane === true ? 'control-planes' : 'workers'}`;
    fresh.metadata.annotations[SECRET_ANNOTATION] = idOf(secret);
    await this.store.modify(pointer, (current) => this.labelled({ ...(current ?? fresh), spec: fresh.spec }));
  }

  statusOf(name: string): RequestStatusSpec {
    return RequestStatusSpec.decode(
      this.store.get({ ...STATUS, id: name })?.spec.protoSpec ?? Buffer.alloc(0),
    );
  }

  patchesOf(name: string): StoredResource[] {
    return this.store.find((one) => isOfKind(one, PATCH) && one.labels[REQUEST_LABEL] === name);
  }

  tearDown(name: string): Promise<void> {
    this.deleting.add(name);
    return this.change(name, TEARING_DOWN);
  }

  /** Withdraws a request of which the provider has no record, and so no VM. Returns false if it has one. */
  async forgetIfNotStarted(name: string): Promise<boolean> {
    // The provider cannot create its first record once the request is gone, and the store makes one change at a time.
    await this.store.modify({ ...REQUEST, id: name }, (current) =>
      this.hasRecord(name) ? current : undefined,
    );
    if (this.hasRecord(name)) {
      return false;
    }
    await this.forget(name);
    return true;
  }

  /**
   * Whether the provider still has a record of the VM. The request's finalizer is not a reliable sign: a provider that
   * crashed after deleting its record never removes it.
   */
  hasRecord(name: string): boolean {
    return this.store.find((one) => one.id === name && (isPrivate(one) || isOfKind(one, STATUS))).length > 0;
  }

  async forget(name: string): Promise<void> {
    for (const pointer of [
      ...this.patchesOf(name).map(({ metadata }) => metadata),
      { ...REQUEST, id: name },
    ]) {
      await this.store.modify(pointer, () => undefined);
    }
  }

  private async change(name: string, phase?: string): Promise<void> {
    await this.store.modify(
      { ...REQUEST, id: name },
      (one) =>
        one && this.labelled({ ...one, metadata: { ...one.metadata, phase: phase ?? one.metadata.phase } }),
    );
  }

  private isOffered({ metadata: { id, phase } }: StoredResource): boolean {
    if (phase === TEARING_DOWN) {
      return this.deleting.has(id);
    }
    return this.leases.has(id) || this.statusOf(id).stage === Stage.PROVISIONED;
  }

  private labelled({ metadata, spec }: StoredResource): StoredResource {
    const { [PROVIDER_LABEL]: _provider, ...others } = metadata.labels;
    const labels = this.isOffered({ metadata, spec })
      ? { ...others, [PROVIDER_LABEL]: this.providerId }
      : others;
    return { metadata: { ...metadata, labels }, spec };
  }
}
