/** A simulated kubelet that works through a real API server: Node, Lease, mirror pods, pod status and pod deletion. */
import { setTimeout as delay } from 'node:timers/promises';
import { isReady } from '../kubernetes/components/node-health';
import { listAt, textAt, type KubeObject } from '../kubernetes/kube-object';
import { CONTROL_PLANE_ROLE, leaseObject, nodeObject, type SimulatedNode } from '../kubernetes/node-objects';
import { mirrorPods } from '../kubernetes/pod-objects';
import { timestamp } from '../kubernetes/registry';
import type { ApiClient } from './api-client';
import type { KubeletIdentity, ServingApi } from './kubelet-identity';
import { assignAddresses, isFinished, needsStatus, podStatus } from './pod-status';

const SYNC_MS = 1_000;
const LEASE_MS = 10_000;
const NODES = '/api/v1/nodes';
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
const MIRROR = 'kubernetes.io/config.mirror';
/** Talos records which keys came from the config, to remove them when the config drops them. */
const OWNED_LABELS = 'talos.dev/owned-labels';
const OWNED_TAINTS = 'talos.dev/owned-taints';

export class ApiKubelet {
  private readonly stopping = new AbortController();
  private readonly loop: Promise<void>;
  private firstRead: Promise<unknown> | undefined;
  private registered = false;
  private published: SimulatedNode | undefined;
  private observed: KubeObject | undefined;
  private leaseDue = 0;

  constructor(
    private node: SimulatedNode,
    private readonly identity: KubeletIdentity,
    private readonly findApi: () => ServingApi | undefined,
    private readonly log: (text: string) => void,
  ) {
    this.loop = this.run();
  }

  async update(node: SimulatedNode): Promise<void> {
    this.node = node;
  }

  /** Like Talos, keeps the last known Node while no API server answers. */
  async readNode(): Promise<KubeObject | undefined> {
    await this.firstRead;
    return this.observed;
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.loop;
    this.identity.close();
  }

  private async run(): Promise<void> {
    const { signal } = this.stopping;
    let lastError = '';
    while (!signal.aborted) {
      const synced = this.sync().catch((error: unknown) => {
        if (String(error) !== lastError) {
          lastError = String(error);
          this.log(lastError);
        }
      });
      // Keep the first read across kubelet restarts, so that a restart does not look like a missing Node.
      this.firstRead ??= Promise.race([synced, delay(SYNC_MS)]);
      await synced;
      await delay(SYNC_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  private async sync(): Promise<void> {
    const server = this.findApi();
    if (server === undefined) {
      return;
    }
    const api = await this.identity.connect(server);
    this.observed = await api.call('GET', `${NODES}/${this.node.name}`);
    // A kubelet registers only at its start: a Node that is deleted later stays deleted.
    if (!this.registered) {
      this.observed ??= await api.call('POST', NODES, registration(this.node));
      this.registered = true;
    }
    if (this.observed !== undefined) {
      await this.renewLease(api, this.observed);
      const { observed } = this;
      const published = this.publish(this.node.role === 'control-plane' ? server.admin : api, observed);
      // Kubernetes may refuse the labels for good, and the Node becomes Ready all the same.
      await published.catch(() => undefined);
      await this.syncNode(api, observed);
      await this.syncPods(api, observed);
      await published;
    }
  }

  /** Talos's part. On a worker it has only the kubelet's rights, so it cannot set taints or reserved labels. */
  private async publish(api: ApiClient, stored: KubeObject): Promise<void> {
    const { node } = this;
    if (this.published !== node) {
      const wanted = nodeObject({ ...node, registeredTaints: [] }, Date.now());
      await api.call('PATCH', `${NODES}/${node.name}`, labelsAndTaints(stored, wanted));
      this.published = node;
    }
  }

  private async renewLease(api: ApiClient, stored: KubeObject): Promise<void> {
    if (Date.now() >= this.leaseDue) {
      const lease = ownedBy(stored, leaseObject(this.node, Date.now()));
      if ((await api.call('PATCH', `${LEASES}/${this.node.name}`, { spec: lease['spec'] })) === undefined) {
        await api.call('POST', LEASES, lease);
      }
      this.leaseDue = Date.now() + LEASE_MS;
    }
  }

  private async syncNode(api: ApiClient, stored: KubeObject): Promise<void> {
    const { node } = this;
    const wanted = nodeObject(node, Date.now());
    const differs = (field: string): boolean =>
      textAt(stored, `status.nodeInfo.${field}`) !== textAt(wanted, `status.nodeInfo.${field}`);
    if (!isReady(stored) || ['kubeletVersion', 'osImage'].some(differs)) {
      await api.call('PATCH', `${NODES}/${node.name}/status`, { status: wanted['status'] });
    }
  }

  private async syncPods(api: ApiClient, stored: KubeObject): Promise<void> {
    const query = `resourceVersion=0&fieldSelector=spec.nodeName%3D${this.node.name}`;
    const pods = (await api.call<{ items: KubeObject[] }>('GET', `/api/v1/pods?${query}`))?.items ?? [];
    const used = new Set(pods.filter((pod) => !isFinished(pod)).map((pod) => textAt(pod, 'status.podIP')));
    const mirrors = this.node.role === 'control-plane' ? mirrorPods(this.node, Date.now()) : [];
    const syncPod = async (pod: KubeObject): Promise<void> => {
      const { name = '', namespace = '', uid, deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata;
      const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
      const isOutdated =
        mirrorHash(pod) !== undefined && !mirrors.some((one) => mirrorHash(one) === mirrorHash(pod));
      if (deletionGracePeriodSeconds === 0) {
        return; // The pod is waiting only for finalizers.
      }
      if (deletionTimestamp !== undefined || isOutdated) {
        await api.call('DELETE', path, { gracePeriodSeconds: 0, preconditions: { uid } });
      } else if (needsStatus(pod)) {
        const addresses = assignAddresses(pod, stored, used);
        if (addresses.length > 0) {
          const status = podStatus(pod, addresses, timestamp(Date.now()));
          await api.call('PATCH', `${path}/status`, { metadata: { uid }, status });
        }
      }
    };
    const missing = mirrors.filter((one) => !pods.some((pod) => pod.metadata.name === one.metadata.name));
    await Promise.all([
      ...pods.map(syncPod),
      ...missing.map((one) => api.call('POST', '/api/v1/namespaces/kube-system/pods', ownedBy(stored, one))),
    ]);
  }
}

/** The Node as the kubelet creates it, before Talos adds the labels and taints of the machine config. */
function registration(node: SimulatedNode): KubeObject {
  const object = nodeObject({ ...node, labels: {}, taints: [] }, Date.now());
  const { [CONTROL_PLANE_ROLE]: _, ...labels } = object.metadata.labels ?? {};
  // A real Node is not Ready until its CNI runs, and by then it has Talos's labels.
  const conditions = [{ type: 'Ready', status: 'False', reason: 'KubeletNotReady' }];
  return {
    ...object,
    metadata: { ...object.metadata, labels },
    status: { ...(object['status'] as object), conditions },
  };
}

const mirrorHash = (pod: KubeObject): string | undefined => pod.metadata.annotations?.[MIRROR];

function ownedBy({ metadata: { name = '', uid = '' } }: KubeObject, object: KubeObject): KubeObject {
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name, uid, controller: true }];
  return { ...object, metadata: { ...object.metadata, ownerReferences } };
}

/** Builds a Node patch for labels and taints that keeps those set by users and controllers. */
function labelsAndTaints(stored: KubeObject, wanted: KubeObject): object {
  const owned = (key: string): string[] => JSON.parse(stored.metadata.annotations?.[key] ?? '[]') as string[];
  const { labels = {} } = wanted.metadata;
  const taints = listAt(wanted, 'spec.taints');
  const taintKeys = taints.map(({ key }) => key);
  const replaced = [...owned(OWNED_TAINTS), ...taintKeys];
  return {
    metadata: {
      resourceVersion: stored.metadata.resourceVersion,
      labels: { ...Object.fromEntries(owned(OWNED_LABELS).map((key) => [key, null])), ...labels },
      annotations: {
        [OWNED_LABELS]: JSON.stringify(Object.keys(labels)),
        [OWNED_TAINTS]: JSON.stringify(taintKeys),
      },
    },
    spec: {
      taints: [...listAt(stored, 'spec.taints').filter(({ key }) => !replaced.includes(key)), ...taints],
    },
  };
}
