/** A control plane whose components and leases a test changes, and whose history comes from probes as in the reconciler. */
import { ELECTED_COMPONENTS } from '../../src/domain/kubernetes/leader-leases';
import type { MachineFacts } from '../../src/domain/machines/machine-facts';
import { remember } from '../../src/domain/machines/machine-history';
import type {
  ClusterSnapshot,
  ClusterView,
  MachineView,
} from '../../src/domain/planner/model/cluster-snapshot';
import { aCluster, later, T0 } from './a-cluster';

export const API_SERVER = 'kube-apiserver';
export const MANAGER = 'kube-controller-manager';
const COMPONENTS = [API_SERVER, ...ELECTED_COMPONENTS];
const PROBE_MS = 10_000;

const byComponent = <T>(value: T): Record<string, T> =>
  Object.fromEntries(COMPONENTS.map((name) => [name, value]));

export class ProbedMembers {
  now = T0;
  /** The lease of the controller manager. The scheduler's stays with `a`. */
  lease: { holder: string; process?: string; isRenewed?: false; isExpired?: true } | undefined = {
    holder: 'a',
  };
  private readonly base: ClusterSnapshot;
  private readonly machines = new Map<string, MachineView>();
  private cluster: Partial<ClusterView> = {};
  private started = 0;

  /** The members a, b, c ... have run for two minutes. The `outdated` ones are being replaced. */
  constructor(count: number, outdated: readonly string[] = []) {
    const given = aCluster(count).with({ bootstrappedAt: T0, wasReady: true });
    ['a', 'b', 'c'].slice(0, count).forEach((name) =>
      given.machine(name, 'ready').seen(name, {
        hostname: name,
        staticPodSpecs: byComponent('first'),
        staticPods: byComponent(true),
        containers: byComponent({ id: 'first', restarts: 0 }),
      }),
    );
    outdated.forEach((name) => given.requested(name, { outdated: true }));
    this.base = given.build();
    this.base.machines.forEach((machine) => this.machines.set(machine.id, { ...machine, history: {} }));
    this.pass(120);
  }

  get snapshot(): ClusterSnapshot {
    const cluster = { ...this.base.cluster, ...this.cluster };
    return { ...this.base, cluster, now: this.now, machines: [...this.machines.values()] };
  }

  member(name: string): MachineView {
    const machine = this.machines.get(name);
    if (machine === undefined) {
      throw new Error(`there is no member ${name}`);
    }
    return machine;
  }

  with(values: Partial<ClusterView>): this {
    this.cluster = { ...this.cluster, ...values };
    return this;
  }

  marked(name: string, values: Partial<MachineView>): this {
    this.machines.set(name, { ...this.member(name), ...values });
    return this;
  }

  seen(name: string, facts: Partial<MachineFacts>): this {
    return this.marked(name, { facts: { contact: 'configured', ...this.member(name).facts, ...facts } });
  }

  /** The kubelet starts a pod with another spec. */
  replacePod(name: string, component = MANAGER): this {
    const staticPodSpecs = {
      ...this.member(name).facts?.staticPodSpecs,
      [component]: `spec-${++this.started}`,
    };
    return this.seen(name, { staticPodSpecs }).startContainer(name, component, 0);
  }

  /** The controller manager exits, and is ready again by the next probe. */
  exit(name: string): this {
    return this.startContainer(
      name,
      MANAGER,
      (this.member(name).facts?.containers?.[MANAGER]?.restarts ?? 0) + 1,
    ).pass(10);
  }

  /** Probes all members every ten seconds. */
  pass(seconds: number): this {
    for (let ms = 0; ms < seconds * 1000; ms += PROBE_MS) {
      this.now = new Date(this.now.getTime() + PROBE_MS);
      for (const machine of this.machines.values()) {
        const facts: MachineFacts = { contact: 'configured', ...machine.facts, ...this.leaseFacts() };
        const history = remember(machine, facts, 'control-plane', this.now);
        this.marked(machine.id, { facts, factsAt: this.now, history });
      }
    }
    return this;
  }

  private startContainer(name: string, component: string, restarts: number): this {
    const { containers, staticPods } = this.member(name).facts ?? {};
    return this.seen(name, {
      containers: { ...containers, [component]: { id: `container-${++this.started}`, restarts } },
      staticPods: { ...staticPods, [component]: true },
    });
  }

  /** The holders' clocks are a year behind. */
  private leaseFacts(): Pick<MachineFacts, 'leases' | 'expiredLeases'> {
    const { holder = '', isRenewed, isExpired } = this.lease ?? {};
    const renewal = later(this.now.getTime() - T0.getTime() - 365 * 86_400_000).toISOString();
    const process =
      this.lease?.process ?? `${holder}-${this.machines.get(holder)?.facts?.containers?.[MANAGER]?.id}`;
    const manager = { hostname: holder, process, renewal: (isRenewed ?? !isExpired) ? renewal : 'long ago' };
    return {
      leases: {
        'kube-scheduler': { hostname: 'a', process: 'a', renewal },
        ...(this.lease && { [MANAGER]: manager }),
      },
      expiredLeases: isExpired && [MANAGER],
    };
  }
}
