import { z } from 'zod';
import { ClusterNodes, type DrainResult } from '../../reconcile/ports/cluster-nodes';
import type { ConfiguredTarget } from '../../reconcile/ports/talos-machines';
import type { ClientIdentities } from '../talos/connection/client-identities';
import { splitEndpoint } from '../../platform/network/machine-dialer';
import { blockingBudget } from './blocking-budget';
import {
  callKubernetes,
  type KubernetesResponse,
  type KubernetesCall,
  type KubernetesTarget,
} from './kubernetes-call';
import { isSuccess, parseResponse, unavailable, UnexpectedStatus } from './kubernetes-response';
import { listMetadata, Metadata, type Listed, type ObjectMetadata } from './list-metadata';
import { AUTOSCALER } from '../../domain/autoscaling/autoscaler-pod';
import type { SyncedNodes, WantedNodes } from '../../domain/planner/model/autoscaling-view';
import type { ServingRequest } from '../../domain/metrics-server/serving-certificates';
import { approveServingRequest } from './serving-requests';
import { readLease } from './read-lease';
import { syncPoolNodes } from './sync-pool-nodes';
import type { LocalVolume } from '../../domain/storage/local-volumes';
import { listLocalVolumes, VOLUMES_TIMEOUT_MS } from './volumes/list-local-volumes';

/** Marks our own cordon, so that it is recognized after a crash. */
const CORDONED = 'quorate.dev/cordoned';
/** cluster-autoscaler sets this taint with its cordon, and leaves both on a Node whose removal was accepted. */
const AUTOSCALER_TAINT = 'ToBeDeletedByClusterAutoscaler';
const MIRROR = 'kubernetes.io/config.mirror';
const TIMEOUT_MS = 20_000;
/** The API server serializes evictions, so more concurrency is not faster. */
const AT_ONCE = 10;

const Node = z.object({
  metadata: Metadata.extend({ resourceVersion: z.string().optional() }),
  spec: z
    .object({
      unschedulable: z.boolean().default(false),
      taints: z.array(z.looseObject({ key: z.string() })).nullish(),
    })
    .default({ unschedulable: false }),
  status: z
    .object({
      conditions: z.array(z.object({ type: z.string(), status: z.string() })).default([]),
      volumesAttached: z.array(z.object({ name: z.string() })).nullish(),
    })
    .default({ conditions: [] }),
});

export class KubernetesNodes extends ClusterNodes {
  constructor(private readonly identities: ClientIdentities) {
    super();
  }

  async isReady(via: ConfiguredTarget, name: string): Promise<boolean | undefined> {
    const node = await this.find(via, name);
    return node?.status.conditions.some((c) => c.type === 'Ready' && c.status === 'True');
  }

  async listOlder(via: ConfiguredTarget, than: Date): Promise<readonly string[]> {
    const nodes = await listMetadata((call) => this.call(via, call), '/api/v1/nodes', {
      where: ({ creationTimestamp: at }) => at !== undefined && new Date(at).getTime() <= than.getTime(),
    });
    return nodes.map(({ name }) => name);
  }

  async listCordoned(via: ConfiguredTarget): Promise<readonly string[]> {
    const nodes = await listMetadata((call) => this.call(via, call), '/api/v1/nodes', {
      where: ({ annotations }) => annotations[CORDONED] !== undefined,
    });
    return nodes.map(({ name }) => name);
  }

  async drain(
    via: ConfiguredTarget,
    name: string,
    awaitsVolumes = false,
    earlier?: string,
  ): Promise<DrainResult> {
    const node = await this.find(via, name);
    if (node === undefined) {
      return { left: [], budgets: [] };
    }
    if (!node.spec.unschedulable) {
      const metadata = { annotations: { [CORDONED]: 'true' } };
      await this.patch(via, name, { metadata, spec: { unschedulable: true } });
    }
    const pods = await this.podsOn(via, name);
    // A Node that was uncordoned meanwhile may have taken ordinary pods.
    const newestPodAt = (node.spec.unschedulable ? earlier : undefined) ?? newestOf(pods);
    const hasReturned = ({ creationTimestamp = '' }: Listed): boolean =>
      newestPodAt !== undefined && creationTimestamp > newestPodAt;
    const refused = await this.evictAll(
      via,
      pods.filter((pod) => !hasReturned(pod)),
      false,
    );
    const remaining = pods.length === 0 ? [] : await this.podsOn(via, name);
    const budgets = new Map([...refused, ...(await this.evictAll(via, remaining.filter(hasReturned), true))]);
    const left = remaining.filter((pod) => !hasReturned(pod) || budgets.has(nameOf(pod))).map(nameOf);
    if (left.length === 0 && awaitsVolumes) {
      const { volumesAttached } = (pods.length === 0 ? node : await this.find(via, name))?.status ?? {};
      return {
        left: (volumesAttached ?? []).map((volume) => `volume ${volume.name}`),
        budgets: [],
        newestPodAt,
      };
    }
    return { left: left.sort(), budgets: [...new Set(budgets.values())].sort(), newestPodAt };
  }

  async listLocalVolumes(via: ConfiguredTarget): Promise<readonly LocalVolume[]> {
    return listLocalVolumes(await this.targetOf(via), Date.now() + VOLUMES_TIMEOUT_MS);
  }

  async uncordon(via: ConfiguredTarget, name: string): Promise<void> {
    const node = await this.find(via, name);
    const metadata = { annotations: { [CORDONED]: null } };
    if (node?.spec.taints?.some(({ key }) => key === AUTOSCALER_TAINT)) {
      // A patch replaces the whole list of taints, so it must not cross another write.
      await this.patch(via, name, {
        metadata: { ...metadata, resourceVersion: node.metadata.resourceVersion },
        spec: { unschedulable: null, taints: node.spec.taints.filter(({ key }) => key !== AUTOSCALER_TAINT) },
      });
    } else if (node?.metadata.annotations[CORDONED] !== undefined) {
      await this.patch(via, name, { metadata, spec: { unschedulable: null } });
    }
  }

  syncPoolNodes(via: ConfiguredTarget, wanted: WantedNodes): Promise<SyncedNodes> {
    const get = async (path: string): Promise<string> => (await this.call(via, { method: 'GET', path })).body;
    return syncPoolNodes({ get, patch: (name, body) => this.patch(via, name, body) }, wanted);
  }

  async isAutoscalerRunning(via: ConfiguredTarget): Promise<boolean> {
    const lease = { namespace: AUTOSCALER.namespace, name: AUTOSCALER.lease };
    return (await readLease(await this.targetOf(via), lease, Date.now() + TIMEOUT_MS))?.isHeld === true;
  }

  approveServingRequest(via: ConfiguredTarget, request: Pick<ServingRequest, 'name' | 'uid'>): Promise<void> {
    return approveServingRequest((call) => this.call(via, call, [404]), request);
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
    return status === 404 ? undefined : parseResponse(Node, body);
  }

  private async patch(via: ConfiguredTarget, name: string, body: object): Promise<void> {
    const patch = { type: 'application/merge-patch+json', body } as const;
    await this.call(via, { method: 'PATCH', path: pathOf(name), ...patch }, [404]);
  }

  private podsOn(via: ConfiguredTarget, name: string): Promise<readonly Listed[]> {
    return listMetadata((call) => this.call(via, call), '/api/v1/pods', {
      fieldSelector: `spec.nodeName=${name}`,
      where: isMovable,
    });
  }

  /** Returns the budget that refused each eviction, by pod. */
  private async evictAll(
    via: ConfiguredTarget,
    pods: readonly Listed[],
    isDryRun: boolean,
  ): Promise<[string, string][]> {
    const refusals: [string, string][] = [];
    const evict = async (pod: Listed): Promise<void> => {
      const budget = await this.evict(via, pod, isDryRun);
      if (budget !== undefined) {
        refusals.push([nameOf(pod), budget]);
      }
    };
    for (let at = 0; at < pods.length; at += AT_ONCE) {
      await Promise.all(pods.slice(at, at + AT_ONCE).map(evict));
    }
    return refusals;
  }

  /**
   * A refusal never aborts the drain: the pod stays on the list and is tried again. Kubernetes answers 429 for an exhausted
   * PodDisruptionBudget, 500 for a pod under two budgets and 403 in a terminating namespace; a webhook may answer anything.
   * Returns the budget that refused.
   */
  private async evict(
    via: ConfiguredTarget,
    { namespace, name, deletionTimestamp }: Listed,
    isDryRun: boolean,
  ): Promise<string | undefined> {
    if (deletionTimestamp !== undefined) {
      return undefined;
    }
    const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(name)}/eviction${isDryRun ? '?dryRun=All' : ''}`;
    const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace } };
    const response = await this.send(via, { method: 'POST', path, type: 'application/json', body });
    return blockingBudget(response, namespace, name);
  }

  private async call(
    via: ConfiguredTarget,
    call: KubernetesCall,
    expected: readonly number[] = [],
  ): Promise<KubernetesResponse> {
    const answer = await this.send(via, call);
    if (!isSuccess(answer.status) && !expected.includes(answer.status)) {
      throw new UnexpectedStatus(answer);
    }
    return answer;
  }

  private async targetOf({ kubernetesEndpoint, secrets }: ConfiguredTarget): Promise<KubernetesTarget> {
    return { ...splitEndpoint(kubernetesEndpoint), identity: await this.identities.kubernetesAdmin(secrets) };
  }

  private async send(via: ConfiguredTarget, call: KubernetesCall): Promise<KubernetesResponse> {
    return callKubernetes(await this.targetOf(via), call, Date.now() + TIMEOUT_MS).catch((error: unknown) => {
      throw unavailable('is unreachable', error);
    });
  }
}

const nameOf = ({ namespace, name }: Listed): string => `${namespace}/${name}`;

/** The API server's times are in UTC, so they can be compared as text. */
const newestOf = (pods: readonly Listed[]): string | undefined =>
  pods
    .flatMap(({ creationTimestamp }) => creationTimestamp ?? [])
    .sort()
    .at(-1);

const pathOf = (node: string): string => `/api/v1/nodes/${encodeURIComponent(node)}`;

/** As in `kubectl drain`, skips static and DaemonSet pods. */
const isMovable = ({ annotations, ownerReferences }: ObjectMetadata): boolean =>
  annotations[MIRROR] === undefined && !ownerReferences.some(({ kind }) => kind === 'DaemonSet');
