import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { interpretStatus } from '../../domain/manifest/interpret-status';
import { ObjectError } from '../../domain/manifest/object-error';
import { namespaceOf, type ObjectRef } from '../../domain/manifest/read-manifest';
import { DomainError } from '../../domain/shared/errors';
import { parseJson } from '../../platform/plumbing/parse-json';
import {
  callKubernetes,
  type KubernetesResponse,
  type KubernetesCall,
  type KubernetesTarget,
} from './kubernetes-call';
import { isSuccess, parseResponse } from './kubernetes-response';

const Resources = z.object({
  resources: z.array(z.object({ name: z.string(), kind: z.string(), namespaced: z.boolean() })).nullable(),
});
type ResourceList = NonNullable<z.output<typeof Resources>['resources']>;

/** With several API servers, Kubernetes delays establishing a CRD by 5 s. */
const CRD_WAIT_MS = 10_000;
const CRD_POLL_MS = 200;

export interface ObjectPaths {
  readonly collection: string;
  readonly item: string;
  readonly namespaced: boolean;
}

/** A Kubernetes client for objects of any kind. Its requests share one deadline and one discovery cache. */
export class ObjectApi {
  private readonly discovered = new Map<string, ResourceList>();
  private crdDeadline: number | undefined;

  constructor(
    private readonly target: KubernetesTarget,
    private readonly deadline: number,
  ) {}

  /** Returns an object's API paths; undefined if the API server does not serve its kind. */
  async findPaths(ref: ObjectRef): Promise<ObjectPaths | undefined> {
    const { apiVersion, kind, name } = ref;
    const root = `/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion.split('/').map(encodeURIComponent).join('/')}`;
    const resources = this.discovered.get(apiVersion) ?? (await this.discover(ref, root));
    this.discovered.set(apiVersion, resources);
    const resource = resources.find((one) => one.kind === kind && !one.name.includes('/'));
    if (resource === undefined) {
      return undefined;
    }
    const { namespaced } = resource;
    const scope = namespaced ? `/namespaces/${encodeURIComponent(namespaceOf(ref))}` : '';
    const collection = `${root}${scope}/${resource.name}`;
    return { collection, item: `${collection}/${encodeURIComponent(name)}`, namespaced };
  }

  /** With `hasNewCrd`, waits for the kind, because its CRD was just applied. */
  async requirePaths(ref: ObjectRef, hasNewCrd = false): Promise<ObjectPaths> {
    let paths = await this.findPaths(ref);
    while (paths === undefined && hasNewCrd && Date.now() < (this.crdDeadline ??= Date.now() + CRD_WAIT_MS)) {
      await sleep(CRD_POLL_MS);
      this.discovered.delete(ref.apiVersion);
      paths = await this.findPaths(ref);
    }
    if (paths !== undefined) {
      return paths;
    }
    const missing = `there is no kind ${ref.kind} in ${ref.apiVersion}`;
    // The group of a CRD must contain a dot, so no CRD can add a kind to v1 or apps/v1.
    throw ref.apiVersion.includes('.')
      ? new ObjectError(ref, 'dependency', `${missing} (yet); check the spelling, or install its CRD`)
      : new ObjectError(ref, 'malformed', `${missing}; check kind and apiVersion`);
  }

  /** @throws ObjectError for a status that is neither a success nor `expected`; DomainError if there is no response. */
  async call(
    ref: ObjectRef,
    call: KubernetesCall,
    expected: readonly number[] = [],
  ): Promise<KubernetesResponse> {
    const answer = await callKubernetes(this.target, call, this.deadline).catch((cause: unknown) => {
      const message = `${ref.kind} ${ref.name}: the Kubernetes API is unreachable`;
      throw new DomainError('unavailable', 'KUBERNETES_UNAVAILABLE', message, { cause });
    });
    if (isSuccess(answer.status) || expected.includes(answer.status)) {
      return answer;
    }
    throw interpretStatus(ref, answer.status, parseJson(answer.body));
  }

  private async discover(ref: ObjectRef, path: string): Promise<ResourceList> {
    const { status, body } = await this.call(ref, { method: 'GET', path }, [404]);
    return status === 404 ? [] : (parseResponse(Resources, body).resources ?? []);
  }
}
