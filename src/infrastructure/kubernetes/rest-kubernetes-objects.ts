import type { IpFamily } from '../../domain/konnectivity/service-endpoints';
import type { RestartStage } from '../../domain/rotation/restart-stages';
import { isDeepStrictEqual } from 'node:util';
import { inApplyOrder } from '../../domain/manifest/apply-order';
import { isSystemNamespace } from '../../domain/manifest/deleted-objects';
import { isSameObject, type KubernetesObject, type ObjectRef } from '../../domain/manifest/read-manifest';
import { RENEWING, renewObject, type RenewedObject } from '../../domain/manifest/renew-object';
import type { Renewals } from '../../domain/rotation/credential-record';
import { DomainError } from '../../domain/shared/errors';
import { parseJson } from '../../platform/plumbing/parse-json';
import {
  KubernetesObjects,
  type JobState,
  type Renewal,
  type StartedRestart,
} from '../../reconcile/ports/kubernetes-objects';
import type { ConfiguredTarget } from '../../reconcile/ports/talos-machines';
import type { ClientIdentities } from '../talos/connection/client-identities';
import { splitEndpoint } from '../../platform/network/machine-dialer';
import { applyObjects, serverSideApply } from './apply-objects';
import { listMetadata } from './list-metadata';
import { ObjectApi } from './object-api';
import { dropReplacedCas } from './drop-replaced-cas';
import { readServiceFamily } from './read-service-family';
import { restartSystemWorkloads } from './restart-system-workloads';
import { runJob } from './run-job';
import { syncNodeCredentials } from './sync-node-credentials';

/** This timeout is shorter than the reconcile step's deadline, so that the call ends first. */
const TIMEOUT_MS = 50_000;

export class RestKubernetesObjects extends KubernetesObjects {
  constructor(private readonly identities: ClientIdentities) {
    super();
  }

  async apply(
    via: ConfiguredTarget,
    objects: readonly KubernetesObject[],
    mode: 'full' | 'one-time',
  ): Promise<void> {
    await applyObjects(await this.open(via), objects, mode);
  }

  async renew(via: ConfiguredTarget, objects: readonly KubernetesObject[]): Promise<Renewal> {
    const api = await this.open(via);
    const kept: string[] = [];
    const failures: string[] = [];
    for (const object of objects) {
      try {
        const fields = await renewInPlace(api, object);
        kept.push(...fields.map((field) => `${object.kind} ${object.name} ${field}`));
      } catch (error) {
        if (!(error instanceof DomainError)) {
          throw error;
        }
        failures.push(error.message);
      }
    }
    return { kept, failures };
  }

  async diff(via: ConfiguredTarget, objects: readonly KubernetesObject[]): Promise<KubernetesObject[]> {
    const api = await this.open(via);
    const changed: KubernetesObject[] = [];
    for (const object of objects) {
      const live = await readLive(api, object);
      const applied = live && (await serverSideApply(api, object, { item: live.path }, true)).body;
      if (live === undefined || !isDeepStrictEqual(contentOf(live.text), contentOf(applied ?? ''))) {
        changed.push(object);
      }
    }
    return changed;
  }

  async exists(via: ConfiguredTarget, ref: ObjectRef): Promise<boolean> {
    return (await readLive(await this.open(via), ref)) !== undefined;
  }

  /** A definition is named PLURAL.GROUP. */
  async listCustomGroups(via: ConfiguredTarget): Promise<readonly string[]> {
    const api = await this.open(via);
    const ref = { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', name: '' };
    const paths = await api.findPaths(ref);
    const found =
      paths === undefined ? [] : await listMetadata((call) => api.call(ref, call), paths.collection);
    return [...new Set(found.map(({ name }) => name.slice(name.indexOf('.') + 1)))].sort();
  }

  async serviceFamily(via: ConfiguredTarget): Promise<IpFamily> {
    return readServiceFamily(await this.open(via));
  }

  async runJob(via: ConfiguredTarget, job: KubernetesObject, run: string): Promise<JobState> {
    return runJob(await this.open(via), job, run);
  }

  async restartSystemWorkloads(
    via: ConfiguredTarget,
    stamp: Date,
    stage: RestartStage,
  ): Promise<StartedRestart> {
    return restartSystemWorkloads(await this.open(via), via.secrets.certs.k8s.crt, stamp, stage);
  }

  async syncNodeCredentials(via: ConfiguredTarget, renewals: Renewals): Promise<void> {
    await syncNodeCredentials(await this.open(via), via.secrets.bootstrapToken, renewals);
  }

  async dropReplacedCas(via: ConfiguredTarget): Promise<void> {
    await dropReplacedCas(await this.open(via), via.secrets);
  }

  async delete(via: ConfiguredTarget, refs: readonly ObjectRef[], kept: readonly ObjectRef[]): Promise<void> {
    const api = await this.open(via);
    for (const ref of inApplyOrder(refs.filter((one) => !isSystemNamespace(one))).reverse()) {
      const paths = await api.findPaths(ref);
      if (paths !== undefined && !kept.some((one) => isSameObject(one, ref, paths.namespaced))) {
        await api.call(ref, { method: 'DELETE', path: `${paths.item}?propagationPolicy=Background` }, [404]);
      }
    }
  }

  private async open({ kubernetesEndpoint, secrets }: ConfiguredTarget): Promise<ObjectApi> {
    const identity = await this.identities.kubernetesAdmin(secrets);
    return new ObjectApi({ ...splitEndpoint(kubernetesEndpoint), identity }, Date.now() + TIMEOUT_MS);
  }
}

/** An object without its status and the API server's bookkeeping, which change without an apply. */
function contentOf(text: string): object {
  const object = (parseJson(text) ?? {}) as { metadata?: object };
  const metadata = { ...object.metadata, managedFields: null, resourceVersion: null, generation: null };
  return { ...object, metadata, status: null };
}

async function readLive(api: ObjectApi, ref: ObjectRef): Promise<{ path: string; text: string } | undefined> {
  const path = (await api.findPaths(ref))?.item;
  if (path === undefined) {
    return undefined;
  }
  const { status, body } = await api.call(ref, { method: 'GET', path }, [404]);
  return status === 404 ? undefined : { path, text: body };
}

/** Renews the object, and returns the fields that it kept for other field managers. */
async function renewInPlace(api: ObjectApi, object: KubernetesObject): Promise<readonly string[]> {
  const live = await readLive(api, object);
  if (live === undefined) {
    return [];
  }
  const { body, kept, takeover } = renewed(parseJson(live.text), object);
  const patch = { method: 'PATCH', path: `${live.path}?fieldManager=${RENEWING}` } as const;
  if (takeover !== undefined) {
    await api.call(object, { ...patch, type: 'application/merge-patch+json', body: takeover });
  }
  await api.call(object, { ...patch, type: 'application/apply-patch+yaml', body });
  return kept;
}

/** Any client that writes the object can make its managedFields unparsable. */
function renewed(live: unknown, object: KubernetesObject): RenewedObject {
  try {
    return renewObject(live, object);
  } catch (error) {
    const detail = `${object.kind} ${object.name}: its metadata.managedFields cannot be read`;
    throw new DomainError('refused', 'KUBERNETES_REFUSED', detail, { cause: error });
  }
}
