/** A machine's kubelet and, on control planes, its static pods, with the same delays as in Talos. */
import { isDeepStrictEqual } from 'node:util';
import { status } from '@grpc/grpc-js';
import { STATIC_PODS, versionOfImage, type NodeConfig } from '../../config/node-config';
import type { SimulatedNode } from '../../kubernetes/node-objects';
import type { StopMode } from '../../../platform/supervised-process';
import { chooseBackend } from '../backends/choose-backend';
import { BootLifetimes } from './boot-lifetimes';
import { describeNode, nodeStateOf } from './describe-node';
import { konnectivityPods } from './killed-konnectivity';
import type { NodeState } from './machine-services';
import type { KubeBackend, Manifests, RunningKubelet } from '../backends/kube-backend';
import { clusterTopic, type MachineEnvironment, type Machine } from '../machine-environment';
import { pause } from '../notifier';
import { RealBackend } from '../backends/real-backend';
import { SimulatedBackend } from '../backends/simulated-backend';
import { StaticPodRunner, type PodContainer, type StaticPodState } from './static-pod';
import { StaticPodSpecs, type StaticPodSpec } from '../resources/static-pod-specs';
import { TalosError } from '../api/talos-error';

const LIFETIME_CHECK_MS = 3_600_000;

export class KubeServices {
  readonly lifetimes = new BootLifetimes();
  /** The backend is unknown until the cluster's etcd is up. */
  backend: KubeBackend | undefined;
  /** The static pods that the config asks for. The kubelet applies them later. */
  wantedPods: readonly StaticPodSpec[] = [];
  kubeletHealthy: boolean | 'unknown' = true;
  /** When the kubelet's health last changed. */
  kubeletSince = new Date();
  private kubelet: RunningKubelet | undefined;
  private published: SimulatedNode | undefined;
  private readonly specs = new StaticPodSpecs();
  private readonly pods = new Map<string, StaticPodRunner>();
  /** Pods that still run although the new kubelet does not know them. */
  private orphans = new Set<StaticPodRunner>();
  /** The last container of each component's previous pod, which is not garbage-collected yet. */
  private readonly replaced = new Map<string, PodContainer>();
  /** Talos has no pod statuses until it first polls a started kubelet. */
  private statusesFrom = Infinity;
  private lastStatuses: StaticPodState[] = [];
  private unauthorizedSince: number | undefined;
  private lifetimeTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly world: MachineEnvironment,
    private readonly machine: Machine,
    private config: NodeConfig,
  ) {}

  async start(signal: AbortSignal): Promise<void> {
    const { world, machine } = this;
    const own = world.backendFor?.(machine);
    const choice = own?.choice ?? (await chooseBackend(machine, this.config, signal));
    this.backend =
      own ?? (choice.kind === 'real' ? new RealBackend(machine) : new SimulatedBackend(machine, choice));
    if (choice.kind === 'simulated') {
      world.memory.release(machine.record.ref);
      if (world.kubernetes === 'auto') {
        world.warn(`cluster ${this.config.clusterName} has a simulated Kubernetes API: ${choice.reason}`);
      }
    }
    world.notifier.notify(clusterTopic(this.config));
    this.renderPods();
    await this.syncPods(signal);
    this.startKubelet();
    this.lifetimeTimer = setInterval(() => this.age(0), LIFETIME_CHECK_MS).unref();
  }

  /** Lets time pass for this machine alone, and replaces the pods if Talos has renewed their secrets. */
  age(ms: number): void {
    // Talos has polled the statuses until now.
    this.staticPods();
    this.lifetimes.pass(ms);
    this.configure(this.config);
  }

  /** Applies a config and returns at once. Components whose settings changed restart later. */
  configure(next: NodeConfig): void {
    const before = this.config;
    this.config = next;
    if (this.backend === undefined) {
      return;
    }
    this.renderPods();
    this.machine.changeKubernetes(async (_kube, signal) => {
      if (!isDeepStrictEqual(kubeletSettings(before), kubeletSettings(next))) {
        // A kubelet of another minor version computes other pod UIDs, so it replaces every static pod.
        this.orphans = new Set(kubeletMinor(before) === kubeletMinor(next) ? [] : this.pods.values());
        this.lifetimes.renewCertificate();
        await this.restartKubelet(signal);
      }
      if (this.outdatedPods().length > 0) {
        await pause(this.world.podSyncMs, signal);
        await this.syncPods(signal);
        this.orphans.clear();
      }
      const node = this.describe();
      if (!isDeepStrictEqual(node, this.published)) {
        this.published = node;
        await this.kubelet?.update(node);
      }
    });
  }

  /** If the kubelet refuses Talos's request, or its certificate has expired, Talos keeps the statuses that it read last. */
  staticPods(): StaticPodState[] {
    if (Date.now() < this.statusesFrom || this.orphans.size > 0) {
      this.lastStatuses = [];
    } else if (this.lifetimes.certificateLeftMs > 0 && this.authorizesTalos()) {
      const components = [...this.pods.values()].map((pod) => pod.state());
      this.lastStatuses = [...components, ...konnectivityPods(this.machine)];
    }
    return this.lastStatuses;
  }

  get isApiServerReady(): boolean {
    return this.pods.get('kube-apiserver')?.state().ready === true;
  }

  private authorizesTalos(): boolean {
    const { world, config, machine } = this;
    const serves = ({ kube }: Machine): boolean => kube?.isApiServerReady === true;
    const needsNoApi = config.skipNodeRegistration || this.pods.size === 0;
    if (needsNoApi || machine.apiHosts().some(serves)) {
      this.unauthorizedSince = undefined;
      return true;
    }
    this.unauthorizedSince ??= Date.now();
    return Date.now() - this.unauthorizedSince < world.kubeletAuthCacheMs;
  }

  /** The containers that the runtime still has, oldest first. */
  containers(): PodContainer[] {
    return [...this.replaced.values(), ...[...this.pods.values()].flatMap((pod) => pod.containers)];
  }

  manifests(): Manifests {
    return this.backend?.manifests(this.config) ?? {};
  }

  /** On a real control plane, a pull fetches the binary. If that fails, an upgrade halts before it changes anything. */
  async pull(image: string): Promise<void> {
    const version = STATIC_PODS.some((name) => image.includes(`/${name}:`))
      ? versionOfImage(image)
      : undefined;
    if (version !== undefined && this.backend?.choice.kind === 'real') {
      await this.world.binaries.kubernetes(version).catch((error: unknown) => {
        throw new TalosError(status.NOT_FOUND, `this simulated machine has ${(error as Error).message}`);
      });
    }
  }

  async restartKubelet(signal: AbortSignal): Promise<void> {
    this.setKubeletHealth(false);
    this.statusesFrom = Infinity;
    this.lastStatuses = [];
    await this.kubelet?.stop();
    this.setKubeletHealth('unknown');
    await pause(this.world.latencyMs, signal);
    this.setKubeletHealth(true);
    this.startKubelet();
  }

  async stopContainer(name: string): Promise<void> {
    await this.pods.get(name)?.stopContainer();
  }

  async startApi(): Promise<void> {
    const { etcd, isCutOff, alive } = this.machine;
    if (etcd?.member !== undefined && !isCutOff && !alive.aborted) {
      await this.pods.get('kube-apiserver')?.start();
    }
  }

  async stopApi(): Promise<void> {
    await this.pods.get('kube-apiserver')?.stop('kill');
  }

  /** Reads this machine's Node state; undefined while it has no Node. */
  async nodeState(): Promise<NodeState | undefined> {
    const node = await this.kubelet?.readNode();
    return node && nodeStateOf(node);
  }

  async stop(how: StopMode): Promise<void> {
    const { kubelet } = this;
    this.kubelet = undefined;
    clearInterval(this.lifetimeTimer);
    await Promise.all([kubelet?.stop(), ...[...this.pods.values()].map((pod) => pod.stop(how))]);
  }

  private setKubeletHealth(healthy: boolean | 'unknown'): void {
    this.kubeletHealthy = healthy;
    this.kubeletSince = new Date();
  }

  private renderPods(): void {
    const names = this.config.role === 'controlplane' ? STATIC_PODS : [];
    this.specs.secretsRenewals = this.lifetimes.secretsRenewals;
    this.wantedPods = names.map((name) =>
      this.specs.render(name, this.config, this.machine.talosMinor, this.backend?.controllerFlags),
    );
  }

  private outdatedPods(): StaticPodSpec[] {
    return this.wantedPods.filter(({ name, manifest }) => {
      const pod = this.pods.get(name);
      return pod === undefined || this.orphans.has(pod) || !isDeepStrictEqual(manifest, pod.spec.manifest);
    });
  }

  private async syncPods(signal: AbortSignal): Promise<void> {
    const { backend } = this;
    if (backend === undefined) {
      return;
    }
    const replace = async (spec: StaticPodSpec): Promise<void> => {
      const old = this.pods.get(spec.name);
      await old?.stop('graceful');
      signal.throwIfAborted();
      const last = old?.containers.at(-1);
      if (last !== undefined) {
        this.replaced.set(spec.name, { ...last, isOfReplacedPod: true });
      }
      const pod = new StaticPodRunner(spec, backend, (text) => this.machine.log(text));
      this.pods.set(spec.name, pod);
      // `startApi` may have started the old pod again while it was stopping.
      await old?.stop('kill');
      if (spec.name === 'kube-apiserver') {
        await this.startApi();
      } else {
        // Do not await the start: the pod may wait for an API server that only the next config fixes.
        void pod.start();
      }
    };
    await Promise.all(this.outdatedPods().map(replace));
    signal.throwIfAborted();
  }

  private startKubelet(): void {
    this.statusesFrom = Date.now() + this.world.podSyncMs;
    this.published = this.describe();
    this.kubelet = this.config.skipNodeRegistration ? undefined : this.backend?.startKubelet(this.published);
  }

  private describe(): SimulatedNode {
    return describeNode(
      this.machine,
      this.config,
      [...this.pods.values()].map(({ spec }) => spec),
    );
  }
}

const kubeletMinor = ({ components }: NodeConfig): string => components.kubelet.split('.', 2).join('.');

/** Talos restarts the kubelet when one of these changes. */
const kubeletSettings = ({ machine, cluster, hostname }: NodeConfig): unknown[] => [
  machine.kubelet,
  hostname,
  cluster.ca,
  cluster.acceptedCAs,
  cluster.token,
  cluster.controlPlane,
];
