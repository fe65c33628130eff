/** The simulated Kubernetes API as a backend. Its controller manager and scheduler only hold their leases. */
import type { NodeConfig } from '../../config/node-config';
import { builtInManifests } from '../../control-plane/cluster-manifests';
import { extraArgs, type Flags } from '../../control-plane/extra-args';
import { describeKill } from '../../control-plane/oom-killer';
import { flaggedChain } from '../../control-plane/serving-chain';
import { refuseDeniedFlags, talosFlags } from '../../control-plane/talos-flags';
import { StoreOfMembers } from '../../etcd/store-of-members';
import { isJsonObject, type KubeObject } from '../../kubernetes/kube-object';
import { startKubelet, type Kubelet } from '../../kubernetes/components/kubelet';
import { startKubernetesApi, type KubernetesApi } from '../../kubernetes/kubernetes-api';
import type { SimulatedNode } from '../../kubernetes/node-objects';
import type {
  BackendChoice,
  Container,
  ContainerRequest,
  KubeBackend,
  Manifests,
  RunningKubelet,
} from './kube-backend';
import type { ReleaseFault } from '../faults';
import type { Machine } from '../machine-environment';

function leaseNameOf(component: string, { cluster }: NodeConfig): string {
  const election = component === 'kube-scheduler' ? cluster.scheduler?.config?.['leaderElection'] : undefined;
  const name = isJsonObject(election) ? election['resourceName'] : undefined;
  return typeof name === 'string' ? name : component;
}

/** Throws what the real component would exit with. */
function exitOnBadFlags(flags: Flags): void {
  const itemsOf = (flag: string): string[] => [flags[flag] ?? []].flat().flatMap((list) => list.split(','));
  // The simulator has no list of feature gates: the prefix `NoSuch` stands for any unknown one.
  const unknown = /(?:^|[,:\s])(NoSuch\w*)/.exec(itemsOf('feature-gates').join())?.[1];
  if (unknown !== undefined) {
    throw new Error(`unrecognized feature gate: ${unknown}`);
  }
  const hasFamilyMask = 'node-cidr-mask-size-ipv4' in flags || 'node-cidr-mask-size-ipv6' in flags;
  if ('node-cidr-mask-size' in flags && hasFamilyMask && itemsOf('allocate-node-cidrs').includes('true')) {
    throw new Error(
      'usage of --node-cidr-mask-size-ipv4 and --node-cidr-mask-size-ipv6 is not allowed if --node-cidr-mask-size is set',
    );
  }
  const enabled = itemsOf('enable-admission-plugins');
  const both = itemsOf('disable-admission-plugins').find((plugin) => enabled.includes(plugin));
  if (both !== undefined) {
    throw new Error(`[${both}] in enable-admission-plugins and disable-admission-plugins overlapped`);
  }
}

/** With `KubeAPIServerConfig`, Talos passes an authentication file, which is empty unless a document fills it. */
function exitWithoutAuthentication(name: string, { documents }: ContainerRequest['config']): void {
  const kinds = documents.map(({ kind }) => kind);
  if (
    name === 'kube-apiserver' &&
    kinds.includes('KubeAPIServerConfig') &&
    !kinds.includes('KubeAuthenticationConfig')
  ) {
    throw new Error('failed to load the authentication configuration');
  }
}

const releaseFaultOf = ({ world, talosVersion }: Machine): ReleaseFault | undefined =>
  world.brokenReleases.get(talosVersion.replace(/^v/, ''));

/** The controller manager starts its controllers only when it leads, so a standby runs with a flag that one of them rejects. */
const crashesAsLeader = (machine: Machine, { cluster }: NodeConfig): boolean =>
  releaseFaultOf(machine) === 'leader-crash' ||
  extraArgs(cluster, 'kube-controller-manager')['horizontal-pod-autoscaler-sync-period']?.join() === '0s';

function exitOnBrokenRelease(machine: Machine): void {
  const { kernelLog, record } = machine;
  const fault = releaseFaultOf(machine);
  if (fault === 'out-of-memory') {
    const victim = { pid: String(1000 + kernelLog.records.length), memoryBytes: record.memoryBytes };
    kernelLog.write(describeKill('kube-apiserver', victim));
  }
  if (fault === 'crash' || fault === 'out-of-memory') {
    throw new Error(fault === 'crash' ? 'segmentation fault' : 'killed');
  }
}

export class SimulatedBackend implements KubeBackend {
  constructor(
    private readonly machine: Machine,
    readonly choice: Extract<BackendChoice, { kind: 'simulated' }>,
  ) {}

  async startContainer({ name, config, output }: ContainerRequest): Promise<Container> {
    refuseDeniedFlags(name, config, this.machine.talosMinor);
    exitOnBadFlags(talosFlags(name, config, this.machine.talosMinor));
    exitWithoutAuthentication(name, config);
    const api = name === 'kube-apiserver' ? await this.startApi(config) : undefined;
    output(`${name} v${config.components[name]} is simulated and writes no log`);
    const running = new AbortController();
    let exit: (code: number) => void;
    const exited = new Promise<number>((resolve) => (exit = resolve));
    const onLeading = (): void => {
      if (name === 'kube-controller-manager' && crashesAsLeader(this.machine, config)) {
        output('panic: non-positive interval for NewTicker');
        running.abort();
        exit(2);
      }
    };
    if (extraArgs(config.cluster, name)['leader-elect']?.join() === 'false') {
      onLeading();
    } else if (api === undefined) {
      const { hostname, world } = this.machine;
      const candidate = {
        store: this.store(),
        lease: leaseNameOf(name, config),
        hostname,
        startMs: world.podSyncMs,
        onLeading,
      };
      void world.elections.run(candidate, running.signal);
    }
    return {
      exited,
      isReady: () => true,
      stop: async () => {
        running.abort();
        await api?.close();
        exit(0);
      },
    };
  }

  startKubelet(first: SimulatedNode): RunningKubelet {
    const store = this.store();
    const start = (node: SimulatedNode): Kubelet =>
      startKubelet({ store, node, staticPods: node.role === 'control-plane' });
    let kubelet = start(first);
    return {
      update: async (node) => {
        await kubelet.stop();
        kubelet = start(node);
      },
      readNode: async () => {
        const item = await store.get(`/registry/nodes/${first.name}`).catch(() => undefined);
        return item && (JSON.parse(item.value) as KubeObject);
      },
      stop: () => kubelet.stop(),
    };
  }

  manifests(config: NodeConfig): Manifests {
    return builtInManifests(this.machine.talosMinor, config);
  }

  private store(): StoreOfMembers {
    return new StoreOfMembers(async () =>
      this.machine.apiHosts().flatMap(({ etcd }) => (etcd?.state === 'Running' ? (etcd.member ?? []) : [])),
    );
  }

  private startApi(config: NodeConfig): Promise<KubernetesApi> {
    exitOnBrokenRelease(this.machine);
    const { etcd, record, hostname, world } = this.machine;
    if (etcd?.member === undefined || config.kubernetesCa === undefined) {
      throw new Error('etcd is not running');
    }
    return startKubernetesApi({
      host: '127.0.0.1',
      port: record.ports.kubernetes,
      store: etcd.member.store,
      kubernetesVersion: config.components['kube-apiserver'],
      manifests: Object.values(this.manifests(config)).flat(),
      caCertPem: config.kubernetesCa.crt,
      caKeyPem: config.kubernetesCa.key,
      acceptedCas: config.acceptedKubernetesCas,
      certSans: [config.endpoint.hostname, hostname, world.published.host, ...config.apiServerSans],
      chainFor: (own) => flaggedChain(config, own)?.pem,
      warning: `this cluster has a simulated Kubernetes API with few resource types and no controllers: ${this.choice.reason}`,
    });
  }
}
