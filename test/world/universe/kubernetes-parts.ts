/** A machine's Kubernetes components, each with its own version and startup time. */
import {
  COMPONENT_NAMES,
  COMPONENTS,
  type ComponentVersions,
  type KubernetesComponent,
} from '../../../src/domain/kubernetes/components';
import type { MachineFacts } from '../../../src/domain/machine/machine-facts';

const IMAGE = /image: \S+\/(kube[\w-]*):v(\S+)/g;
const POD_SYNC_MS = 35_000;
const STATIC_PODS = ['apiServer', 'controllerManager', 'scheduler'] as const;

export class KubernetesParts {
  versions: ComponentVersions = {};
  private readonly readyAt = new Map<KubernetesComponent, number>();
  private kubeletSince = 0;
  /** When its API server starts to crash on a bad flag. Until then the old pod serves. */
  private crashesFrom = Infinity;

  /** Like Talos, restarts only components whose image changed. */
  take(config: string, now: number, startMs: () => number): void {
    const named = new Map([...config.matchAll(IMAGE)].map(([, name = '', version = '']) => [name, version]));
    const next: Partial<Record<KubernetesComponent, string>> = {};
    for (const component of COMPONENTS) {
      const version = named.get(COMPONENT_NAMES[component]);
      if (version === undefined) {
        continue;
      }
      next[component] = version;
      if (version !== this.versions[component] && component !== 'proxy') {
        this.readyAt.set(component, now + startMs());
        this.kubeletSince = component === 'kubelet' ? now : this.kubeletSince;
      }
    }
    this.versions = next;
    const isBad = next.apiServer !== undefined && config.includes('NoSuchGate');
    this.crashesFrom = isBad ? Math.min(this.crashesFrom, now + POD_SYNC_MS) : Infinity;
  }

  areReady(now: number): boolean {
    return COMPONENTS.every((component) => this.isReady(component, now));
  }

  /** The facts that Talos and the kubelet report, which exclude kube-proxy. */
  facts(
    now: number,
    role: 'control-plane' | 'worker',
  ): Pick<MachineFacts, 'kubernetesVersions' | 'staticPods' | 'staticPodSpecs' | 'containers'> {
    const { proxy: _proxy, ...kubernetesVersions } = this.versions;
    const byPod = <T>(value: (one: KubernetesComponent) => T): Record<string, T> =>
      Object.fromEntries(STATIC_PODS.map((one) => [COMPONENT_NAMES[one], value(one)]));
    return {
      kubernetesVersions,
      ...(role === 'control-plane' && {
        staticPods: byPod((one) => this.isReady(one, now)),
        staticPodSpecs: byPod((one) => `${this.versions[one]} ${one === 'apiServer' && this.crashesFrom}`),
        containers: byPod((one) =>
          this.crashes(one, now)
            ? { id: 'bad', restarts: 3, waiting: 'CrashLoopBackOff' }
            : { id: `${this.readyAt.get(one)}`, restarts: 0 },
        ),
      }),
    };
  }

  restartKubelet(now: number): void {
    this.kubeletSince = now;
  }

  kubelet(now: number): { state: string; healthy: boolean; since: string } {
    const healthy = this.isReady('kubelet', now);
    return { state: healthy ? 'Running' : 'Preparing', healthy, since: `${this.kubeletSince}` };
  }

  private isReady(component: KubernetesComponent, now: number): boolean {
    return now >= (this.readyAt.get(component) ?? 0) && !this.crashes(component, now);
  }

  private crashes(component: KubernetesComponent, now: number): boolean {
    return component === 'apiServer' && now >= this.crashesFrom;
  }
}
