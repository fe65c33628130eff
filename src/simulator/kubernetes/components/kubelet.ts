import { isDeepStrictEqual } from 'node:util';
import type { EtcdStore } from '../../etcd/etcd-store';
import type { KubeObject } from '../kube-object';
import { isJsonObject } from '../kube-object';
import { leaseObject, nodeObject, type SimulatedNode } from '../node-objects';
import { isNotFound } from '../status-error';
import { readAddOns, type AddOns } from './add-ons';
import { podObjects } from '../pod-objects';
import { Registry, timestamp } from '../registry';
import { resourceKind } from '../resource-kinds';

export interface KubeletOptions {
  readonly store: EtcdStore;
  readonly node: SimulatedNode;
  /** Whether the machine runs API server, controller manager and scheduler. */
  readonly staticPods: boolean;
}

export interface Kubelet {
  /** Stops the kubelet. As after a real machine failure, the Node and pods stay and the lease expires. */
  stop(): Promise<void>;
}

const HEARTBEAT_MS = 10_000;
/** Retry delay until the first registration succeeds. */
const RETRY_MS = 500;

class SimulatedKubelet implements Kubelet {
  private readonly registry: Registry;
  private timer: NodeJS.Timeout | undefined;
  private running: Promise<void> = Promise.resolve();
  private stopped = false;
  private registered = false;
  private addOns: AddOns | undefined;

  constructor(private readonly options: KubeletOptions) {
    this.registry = new Registry(options.store);
  }

  start(): void {
    this.running = this.beat().catch(() => {
      // No quorum: the lease ages until the next renewal succeeds.
    });
    void this.running.then(() => {
      if (!this.stopped) {
        this.timer = setTimeout(() => this.start(), this.addOns ? HEARTBEAT_MS : RETRY_MS);
      }
    });
  }

  async stop(): Promise<void> {
    this.stopped = true;
    clearTimeout(this.timer);
    await this.running;
  }

  private async beat(): Promise<void> {
    await this.renewLease();
    if (!this.registered) {
      await this.registerNode();
      await this.recordEvent();
      this.registered = true;
    }
    const addOns = await readAddOns(this.registry);
    if (addOns !== undefined && !isDeepStrictEqual(addOns, this.addOns)) {
      await this.registerPods(addOns);
      this.addOns = addOns;
    }
  }

  /** Like a deleted Node, a deleted lease stays deleted until the kubelet restarts. */
  private async renewLease(): Promise<void> {
    const kind = resourceKind('leases');
    const lease = leaseObject(this.options.node, this.registry.now());
    const { namespace, name = '' } = lease.metadata;
    try {
      await this.registry.modify(kind, namespace, name, (current) => ({ ...current, spec: lease['spec'] }));
    } catch (error) {
      if (!isNotFound(error)) {
        throw error;
      }
      if (!this.registered) {
        await this.registry.create(kind, lease);
      }
    }
  }

  private async registerNode(): Promise<void> {
    const kind = resourceKind('nodes');
    const node = nodeObject(this.options.node, this.registry.now());
    if (await this.registry.createIfAbsent(kind, node)) {
      return;
    }
    await this.registry.modify(kind, undefined, this.options.node.name, (current) => rejoined(current, node));
  }

  private async registerPods(addOns: AddOns): Promise<void> {
    const kind = resourceKind('pods');
    const { node, staticPods } = this.options;
    for (const pod of podObjects(node, staticPods, addOns, this.registry.now())) {
      if (!(await this.registry.createIfAbsent(kind, pod))) {
        const { namespace, name = '' } = pod.metadata;
        await this.registry.modify(kind, namespace, name, (current) => restarted(current, pod));
      }
    }
  }

  private async recordEvent(): Promise<void> {
    const { node } = this.options;
    const kind = resourceKind('nodes');
    const { metadata } = await this.registry.get(kind, undefined, node.name);
    const now = timestamp(this.registry.now());
    await this.registry.createIfAbsent(resourceKind('events'), {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name: `${node.name}.${this.registry.now().toString(16)}`, namespace: 'default' },
      involvedObject: { apiVersion: 'v1', kind: 'Node', name: node.name, uid: metadata.uid },
      type: 'Normal',
      reason: 'Starting',
      message: 'Starting kubelet.',
      source: { component: 'kubelet', host: node.name },
      firstTimestamp: now,
      lastTimestamp: now,
      count: 1,
    });
  }
}

/** Keeps user changes to the Node (labels, cordon), and refreshes the kubelet's fields. */
function rejoined(current: KubeObject, fresh: KubeObject): KubeObject {
  const labels = { ...current.metadata.labels, ...fresh.metadata.labels };
  return { ...current, metadata: { ...current.metadata, labels }, status: fresh['status'] };
}

/** Leaves pods on other nodes unchanged, such as cluster-wide add-ons. */
function restarted(current: KubeObject, fresh: KubeObject): KubeObject {
  const old = current['spec'];
  const spec = fresh['spec'];
  const elsewhere = isJsonObject(old) && isJsonObject(spec) && old['nodeName'] !== spec['nodeName'];
  return elsewhere ? current : { ...current, spec, status: fresh['status'] };
}

export function startKubelet(options: KubeletOptions): Kubelet {
  const kubelet = new SimulatedKubelet(options);
  kubelet.start();
  return kubelet;
}
