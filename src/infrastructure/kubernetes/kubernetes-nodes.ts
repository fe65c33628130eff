import { z } from 'zod';
import { DomainError } from '../../domain/shared/errors';
import { ClusterNodes } from '../../reconcile/ports/cluster-nodes';
import type { ConfiguredTarget } from '../../reconcile/ports/talos-machines';
import type { ClientIdentities } from '../talos/client-identities';
import { splitEndpoint } from '../talos/talos-connection';
import { callKubernetes, type KubernetesAnswer, type KubernetesCall } from './kubernetes-call';

/** Tells our cordon from that of somebody else, whatever dies in between. */
const CORDONED = 'quorate.dev/cordoned';
const MIRROR = 'kubernetes.io/config.mirror';
const TIMEOUT_MS = 20_000;
/** Evictions wait for one another in the API server: more at once are not faster. */
const AT_ONCE = 10;

const Metadata = z.object({
  name: z.string().default(''),
  namespace: z.string().default(''),
  annotations: z.record(z.string(), z.string()).default({}),
  creationTimestamp: z.string().optional(),
  deletionTimestamp: z.string().optional(),
  ownerReferences: z.array(z.object({ kind: z.string() })).default([]),
});
const Node = z.object({
  metadata: Metadata,
  spec: z.object({ unschedulable: z.boolean().default(false) }).default({ unschedulable: false }),
  status: z
    .object({ conditions: z.array(z.object({ type: z.string(), status: z.string() })).default([]) })
    .default({ conditions: [] }),
});
/** Names, times and owners alone: a whole object is a hundred times as long. */
const METADATA_ONLY = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json';
/** An empty metadata list has `"items": null`. */
const Page = z.object({
  metadata: z.object({ continue: z.string().optional() }).optional(),
  items: z.array(z.object({ metadata: Metadata })).nullish(),
});
/** Annotations can take 256 KiB an object, and a page has to fit the response limit. */
const PAGE_SIZE = 50;
type ObjectMetadata = z.output<typeof Metadata>;
type Listed = Pick<ObjectMetadata, 'name' | 'namespace' | 'deletionTimestamp'>;

const unavailable = (why: string, cause?: unknown): DomainError =>
  new DomainError('unavailable', 'KUBERNETES_UNAVAILABLE', `the Kubernetes API ${why}`, { cause });

export class KubernetesNodes extends ClusterNodes {
  constructor(private readonly identities: ClientIdentities) {
    super();
  }

  async isReady(via: ConfiguredTarget, name: string): Promise<boolean | undefined> {
    const node = await this.find(via, name);
    return node?.status.conditions.some((c) => c.type === 'Ready' && c.status === 'True');
  }

  async listOlder(via: ConfiguredTarget, than: Date): Promise<readonly string[]> {
    const nodes = await this.list(
      via,
      '/api/v1/nodes',
      {},
      ({ creationTimestamp: at }) => at !== undefined && new Date(at).getTime() <= than.getTime(),
    );
    return nodes.map(({ name }) => name);
  }

  async drain(via: ConfiguredTarget, name: string): Promise<readonly string[]> {
    const node = await this.find(via, name);
    if (node === undefined) {
      return [];
    }
    if (!node.spec.unschedulable) {
      const metadata = { annotations: { [CORDONED]: 'true' } };
      await this.patch(via, name, { metadata, spec: { unschedulable: true } });
    }
    const pods = await this.podsOn(via, name);
    for (let at = 0; at < pods.length; at += AT_ONCE) {
      await Promise.all(pods.slice(at, at + AT_ONCE).map((pod) => this.evict(via, pod)));
    }
    const left = pods.length === 0 ? [] : await this.podsOn(via, name);
    return left.map((pod) => `${pod.namespace}/${pod.name}`).sort();
  }

  async uncordon(via: ConfiguredTarget, name: string): Promise<void> {
    const node = await this.find(via, name);
    if (node?.metadata.annotations[CORDONED] !== undefined) {
      const metadata = { annotations: { [CORDONED]: null } };
      await this.patch(via, name, { metadata, spec: { unschedulable: null } });
    }
  }

  async delete(via: ConfiguredTarget, name: string): Promise<void> {
    await this.call(via, { method: 'DELETE', path: pathOf(name) }, [404]);
  }

  async readMetrics(via: ConfiguredTarget, name: string): Promise<string> {
    const call = { method: 'GET', path: '/metrics', accept: 'text/plain', lines: name } as const;
    return (await this.call(via, call, [404])).body;
  }

  private async find(via: ConfiguredTarget, name: string): Promise<z.output<typeof Node> | undefined> {
    const { status, body } = await this.call(via, { method: 'GET', path: pathOf(name) }, [404]);
    return status === 404 ? undefined : read(Node, body);
  }

  private async patch(via: ConfiguredTarget, name: string, body: object): Promise<void> {
    const patch = { type: 'application/merge-patch+json', body } as const;
    await this.call(via, { method: 'PATCH', path: pathOf(name), ...patch }, [404]);
  }

  /** Those that can move. */
  private podsOn(via: ConfiguredTarget, name: string): Promise<readonly Listed[]> {
    return this.list(via, '/api/v1/pods', { fieldSelector: `spec.nodeName=${name}` }, isMovable);
  }

  /** Reads every page. One deadline covers all of them, so an endless list fails instead of hanging. */
  private async list(
    via: ConfiguredTarget,
    collection: string,
    selectors: Readonly<Record<string, string>>,
    isWanted: (metadata: ObjectMetadata) => boolean,
  ): Promise<readonly Listed[]> {
    const deadline = Date.now() + TIMEOUT_MS;
    const query = new URLSearchParams({ ...selectors, limit: String(PAGE_SIZE) });
    const found: Listed[] = [];
    while (Date.now() < deadline) {
      const path = `${collection}?${query.toString()}`;
      const page = read(Page, (await this.call(via, { method: 'GET', path, accept: METADATA_ONLY })).body);
      for (const { metadata } of (page.items ?? []).filter((item) => isWanted(item.metadata))) {
        const { name, namespace, deletionTimestamp } = metadata;
        found.push({ name, namespace, deletionTimestamp });
      }
      if (!page.metadata?.continue) {
        return found;
      }
      query.set('continue', page.metadata.continue);
    }
    throw unavailable(`did not finish listing ${collection} within ${TIMEOUT_MS / 1000} s`);
  }

  /** 429: its budget does not allow it yet. It stays on the list, and is asked again. */
  private async evict(via: ConfiguredTarget, { namespace, name, deletionTimestamp }: Listed): Promise<void> {
    if (deletionTimestamp !== undefined) {
      return;
    }
    const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(name)}/eviction`;
    const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace } };
    await this.call(via, { method: 'POST', path, type: 'application/json', body }, [404, 409, 429]);
  }

  private async call(
    { kubernetesEndpoint, secrets }: ConfiguredTarget,
    call: KubernetesCall,
    alsoFine: readonly number[] = [],
  ): Promise<KubernetesAnswer> {
    const identity = await this.identities.kubernetesAdmin(secrets);
    const target = { ...splitEndpoint(kubernetesEndpoint), identity };
    const answer = await callKubernetes(target, call, Date.now() + TIMEOUT_MS).catch((error: unknown) => {
      throw unavailable('does not answer', error);
    });
    if (!alsoFine.includes(answer.status) && (answer.status < 200 || answer.status >= 300)) {
      throw unavailable(`answers ${answer.status}`);
    }
    return answer;
  }
}

const pathOf = (node: string): string => `/api/v1/nodes/${encodeURIComponent(node)}`;

/** As `kubectl drain`: static pods cannot go, and a DaemonSet would send its own back at once. */
const isMovable = ({ annotations, ownerReferences }: ObjectMetadata): boolean =>
  annotations[MIRROR] === undefined && !ownerReferences.some(({ kind }) => kind === 'DaemonSet');

function read<T extends z.ZodType>(shape: T, body: string): z.output<T> {
  try {
    return shape.parse(JSON.parse(body));
  } catch (error) {
    throw unavailable('answers what it should not', error);
  }
}
