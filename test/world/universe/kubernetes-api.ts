/** The simulation's Kubernetes API for Nodes. It is available while etcd is. */
import type { KubernetesObject } from '../../../src/domain/manifest/read-manifest';
import type { SyncedNodes, WantedNodes } from '../../../src/domain/planner/model/autoscaling-view';
import type { Renewals } from '../../../src/domain/rotation/credential-record';
import { DomainError } from '../../../src/domain/shared/errors';
import { ClusterNodes } from '../../../src/reconcile/ports/cluster-nodes';
import type { JobState, Renewal, StartedRestart } from '../../../src/reconcile/ports/kubernetes-objects';
import type { ConfiguredTarget } from '../../../src/reconcile/ports/talos-machines';
import type { LocalVolume } from '../../../src/domain/storage/local-volumes';
import { listedVolumesOf } from './local-volumes';
import type { Machine } from './machine';
import type { Surroundings } from './talos-api';

const named = (machines: readonly Machine[], name: string): Machine | undefined =>
  machines.findLast((m) => m.config?.hostname === name);

export class FakeKubernetesApi extends ClusterNodes {
  constructor(private readonly world: Surroundings) {
    super();
  }

  async isReady(via: ConfiguredTarget, name: string): Promise<boolean | undefined> {
    return (await this.serve(via)).find((m) => m.config?.hostname === name && !m.lacksNode)?.isUp;
  }

  async listCordoned(via: ConfiguredTarget): Promise<readonly string[]> {
    return this.answer(via).flatMap(({ drain, config }) => (drain && config ? config.hostname : []));
  }

  async listOlder(via: ConfiguredTarget): Promise<readonly string[]> {
    await this.serve(via);
    return [];
  }

  /** Some pods take their time, or stay. */
  async drain(via: ConfiguredTarget, name: string): ReturnType<ClusterNodes['drain']> {
    const { center, clock, budgets, random } = this.world;
    const machine = named(await this.serve(via), name);
    const drain = machine?.drain ?? { since: clock.now };
    Object.assign(machine ?? {}, { drain });
    const clusterId = center.byEndpoint(via.talosEndpoint)?.clusterId;
    const isGuarded = machine?.hasGuardedPod === true && drain.outcome !== 'emptied';
    drain.isRefused = isGuarded || [...budgets.values()].some((budget) => budget.clusterId === clusterId);
    if (drain.isRefused) {
      return { left: ['default/guarded'], budgets: ['default/guard'] };
    }
    if (random.chance(0.2)) {
      return { left: ['default/slow'], budgets: [] };
    }
    drain.outcome = 'emptied';
    return { left: [], budgets: [] };
  }

  /** The call that follows this one bears the latency. */
  async listLocalVolumes(via: ConfiguredTarget): Promise<readonly LocalVolume[]> {
    return this.answer(via).flatMap(listedVolumesOf);
  }

  async uncordon(via: ConfiguredTarget, name: string): Promise<void> {
    Object.assign(named(await this.serve(via), name) ?? {}, { drain: undefined });
  }

  async syncPoolNodes(via: ConfiguredTarget, { nodes }: WantedNodes): Promise<SyncedNodes> {
    for (const machine of (await this.serve(via)).filter((m) => m.isUp && !m.lacksNode)) {
      machine.nodeProviderId ??= nodes.find(({ name }) => name === machine.config?.hostname)?.providerId;
    }
    return { foreignIds: {}, conflicts: [] };
  }

  async isAutoscalerRunning(via: ConfiguredTarget): Promise<boolean> {
    await this.serve(via);
    return true;
  }

  async approveServingRequest(via: ConfiguredTarget): Promise<void> {
    await this.serve(via);
  }

  async delete(via: ConfiguredTarget, name: string): Promise<void> {
    for (const machine of (await this.serve(via)).filter((m) => m.wipedConfig?.hostname === name)) {
      machine.wipedConfig = undefined;
    }
  }

  /** Sometimes rejects the object. */
  async renew(via: ConfiguredTarget, [made]: readonly KubernetesObject[]): Promise<Renewal> {
    const { center, random } = this.world;
    await this.serve(via);
    const machine = center.byEndpoint(via.talosEndpoint);
    const etcd = machine && center.etcdOf(machine);
    if (etcd === undefined || made === undefined || random.chance(0.2)) {
      // Quorate passes Kubernetes's words on. Without a space, the wording test does not take them for its own.
      return { kept: [], failures: ['Forbidden'] };
    }
    etcd.manifests = made.name;
    return { kept: [], failures: [] };
  }

  /** Lost responses stand in for a webhook that refuses the change. */
  async syncNodeCredentials(via: ConfiguredTarget, renewals: Renewals): Promise<void> {
    const { center, random, faultRates } = this.world;
    await this.serve(via);
    const machine = center.byEndpoint(via.talosEndpoint);
    const etcd = machine && center.etcdOf(machine);
    if (etcd === undefined || random.chance(faultRates.lostAnswers)) {
      throw new DomainError('refused', 'KUBERNETES_REFUSED', 'Secret bootstrap-token: denied');
    }
    etcd.bootstrapTokens = new Set([via.secrets.bootstrapToken]);
    etcd.allowsRenewals = renewals === 'allowed';
  }

  /** Each API server that is up publishes what it trusts again. */
  async dropReplacedCas(via: ConfiguredTarget): Promise<void> {
    const { center, random, faultRates } = this.world;
    const machines = await this.serve(via);
    const machine = center.byEndpoint(via.talosEndpoint);
    const etcd = machine && center.etcdOf(machine);
    if (etcd === undefined || random.chance(faultRates.lostAnswers)) {
      throw new DomainError('refused', 'KUBERNETES_REFUSED', 'ConfigMap: denied');
    }
    const servers = machines.filter((m) => m.isUp && m.memberId !== undefined && center.etcdOf(m) === etcd);
    etcd.publishedCas = new Set(servers.flatMap(({ config }) => config?.trusted.split(/(?<=\n)/) ?? []));
  }

  async restartSystemWorkloads(via: ConfiguredTarget): Promise<StartedRestart> {
    await this.serve(via);
    return { manual: [], rolling: [] };
  }

  async runJob(via: ConfiguredTarget): Promise<JobState> {
    const { center } = this.world;
    await this.serve(via);
    return center.failingChecks.has(center.byEndpoint(via.talosEndpoint)?.clusterId ?? '')
      ? 'failed'
      : 'passed';
  }

  async readMetrics(via: ConfiguredTarget): Promise<string> {
    await this.serve(via);
    return '';
  }

  private async serve(via: ConfiguredTarget): Promise<readonly Machine[]> {
    await this.world.clock.sleep(10);
    return this.answer(via);
  }

  private answer({ talosEndpoint }: ConfiguredTarget): readonly Machine[] {
    const { center } = this.world;
    const machine = center.byEndpoint(talosEndpoint);
    const etcd = machine && center.etcdOf(machine);
    if (machine?.answersPlatform !== true || etcd?.seenFrom(machine.id).leaderId === undefined) {
      throw new DomainError('unavailable', 'KUBERNETES_UNAVAILABLE', 'its Kubernetes API does not answer');
    }
    return center.machines;
  }
}
