import path from 'node:path';
import { backoffMs } from '../../../domain/shared/backoff';
import { unlessAborted } from '../../../platform/plumbing/unless-aborted';
import type { NodeConfig } from '../../config/node-config';
import { startApiBalancer } from '../../control-plane/api-balancer';
import { ApiClient } from '../../control-plane/api-client';
import { ApiKubelet } from '../../control-plane/api-kubelet';
import { clusterManifests, createManifests } from '../../control-plane/cluster-manifests';
import { allowedEnvironment, filterExtraArgs } from '../../control-plane/extra-args';
import { KubeletIdentity, type ServingApi } from '../../control-plane/kubelet-identity';
import { describeKill, untilOutOfMemory } from '../../control-plane/oom-killer';
import { renderComponent } from '../../control-plane/render-component';
import { withHostname } from '../../control-plane/with-hostname';
import { socketUrl } from '../../etcd/client-socket';
import type { SimulatedNode } from '../../kubernetes/node-objects';
import { SupervisedProcess } from '../../../platform/supervised-process';
import type { Container, ContainerRequest, KubeBackend, Manifests, RunningKubelet } from './kube-backend';
import { pause } from '../notifier';
import type { Machine } from '../machine-environment';

const PROBE_MS = 250;
/** In older Talos the API server has no probes, so its pod is Ready as soon as the process runs. */
const API_PROBES_SINCE = 14;

interface Launch {
  readonly port: number;
  readonly upstreamUrl: string;
  /** Called once the health check passes. `running` aborts when the process is stopped or exits. */
  readonly onHealthy?: (client: ApiClient, running: AbortSignal) => Promise<void>;
}

export class RealBackend implements KubeBackend {
  readonly choice = { kind: 'real' } as const;
  /** Set while this machine's API server is up. */
  private api: ServingApi | undefined;

  constructor(
    protected readonly machine: Machine,
    private readonly render: typeof renderComponent = renderComponent,
  ) {}

  async startContainer(request: ContainerRequest): Promise<Container> {
    const { name, config, signal } = request;
    const { world, record } = this.machine;
    let program: string;
    try {
      program = path.join(
        await unlessAborted(world.binaries.kubernetes(config.components[name]), signal),
        name,
      );
      world.memory.reserve(record.ref);
    } catch (error) {
      signal.throwIfAborted();
      world.warn(`cluster ${config.clusterName}: ${(error as Error).message}`);
      throw error;
    }
    for (const flag of filterExtraArgs(config.cluster, name).ignored) {
      world.warn(`cluster ${config.clusterName}: simulated machines do not pass --${flag} to ${name}`);
    }
    return name === 'kube-apiserver'
      ? this.startApiServer(program, request)
      : this.startController(program, request);
  }

  startKubelet(node: SimulatedNode): RunningKubelet {
    const { world, record, config } = this.machine;
    const file = path.join(world.files.kubernetesDir(record.ref), 'kubelet-client.json');
    return new ApiKubelet(
      node,
      new KubeletIdentity(file, config as NodeConfig, node.name),
      () => this.apiServers()[0],
      (text) => this.machine.log(`kubelet: ${text}`),
    );
  }

  manifests(config: NodeConfig): Manifests {
    return clusterManifests(this.machine.talosMinor, config);
  }

  private async startApiServer(program: string, request: ContainerRequest): Promise<Container> {
    const { machine } = this;
    const container = await this.launch(program, request, {
      port: machine.record.ports.kubernetes,
      upstreamUrl: socketUrl(machine.record.ports.etcdClient),
      onHealthy: (client, running) => {
        this.api = { admin: client, config: request.config };
        running.addEventListener('abort', () => (this.api = undefined));
        return this.maintainManifests(client, running);
      },
    });
    return machine.talosMinor < API_PROBES_SINCE ? { ...container, isReady: () => true } : container;
  }

  /** Creates missing objects at each start and after each config change. */
  private async maintainManifests(client: ApiClient, running: AbortSignal): Promise<void> {
    let applied: NodeConfig | undefined;
    for (let failed = 0; ;) {
      const { config } = this.machine;
      if (config !== undefined && config !== applied) {
        const failures = await createManifests(client, Object.values(this.manifests(config)).flat());
        failures.forEach((failure) => this.machine.log(`bootstrap manifests: ${failure}`));
        failed = failures.length === 0 ? 0 : failed + 1;
        applied = failed === 0 ? config : undefined;
      }
      await pause(backoffMs(failed, 1_000, 30_000), running);
    }
  }

  private async startController(program: string, request: ContainerRequest): Promise<Container> {
    // Without an API server the component would only crash, and take CPU time from the one that is starting.
    while (this.apiServers().length === 0) {
      await pause(PROBE_MS, request.signal);
    }
    const { ports } = this.machine.world;
    const port = await ports.choose();
    const balancer = await startApiBalancer(() => this.apiServers()[0]?.admin.port);
    const launched = this.launch(program, request, {
      port,
      upstreamUrl: `https://127.0.0.1:${balancer.port}`,
    });
    const release = (): void => {
      balancer.close();
      ports.releaseOne(port);
    };
    launched.then(({ exited }) => exited).then(release, release);
    return launched;
  }

  private async launch(
    program: string,
    { name, config, output, signal }: ContainerRequest,
    { port, upstreamUrl, onHealthy }: Launch,
  ): Promise<Container> {
    const dir = path.join(this.machine.world.files.kubernetesDir(this.machine.record.ref), name);
    const { talosMinor } = this.machine;
    const etcdVersion = this.machine.world.engine.version;
    const args = await this.render(name, config, { dir, port, upstreamUrl, talosMinor, etcdVersion });
    const command =
      name === 'kube-apiserver'
        ? [program, ...args]
        : await withHostname(this.machine.hostname, [program, ...args]);
    const client = await ApiClient.create(config, port);
    signal.throwIfAborted();
    const child = new SupervisedProcess(command, output, allowedEnvironment(config.cluster, name));
    const running = new AbortController();
    const end = (): void => {
      running.abort();
      client.close();
    };
    if (name === 'kube-apiserver' && this.machine.world.oomKills) {
      this.killWhenOutOfMemory(name, dir, child, running.signal).catch(() => undefined);
    }
    let healthy = false;
    const watch = async (): Promise<void> => {
      while (!(await client.probe(name === 'kube-apiserver' ? '/readyz' : '/healthz'))) {
        await pause(PROBE_MS, running.signal);
      }
      running.signal.throwIfAborted();
      healthy = true;
      await onHealthy?.(client, running.signal);
    };
    watch().catch((error: unknown) => {
      if (!running.signal.aborted) {
        this.machine.log(`${name}: ${String(error)}`);
      }
    });
    return {
      exited: child.exited.finally(end),
      isReady: () => healthy,
      stop: (how) => {
        end();
        return child.stop(how);
      },
    };
  }

  private async killWhenOutOfMemory(
    name: string,
    dir: string,
    child: SupervisedProcess,
    running: AbortSignal,
  ): Promise<void> {
    const victim = await untilOutOfMemory(dir, this.machine.record.memoryBytes, running);
    this.machine.kernelLog.write(describeKill(name, victim));
    await child.stop('kill');
  }

  private apiServers(): ServingApi[] {
    return this.machine
      .apiHosts()
      .flatMap(({ kube }) => (kube?.backend instanceof RealBackend ? (kube.backend.api ?? []) : []));
  }
}
