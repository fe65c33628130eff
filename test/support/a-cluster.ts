/** Builds cluster snapshots for planner tests. */
import type { ClusterSpec, MachineSource } from '../../src/domain/clusters/cluster-spec';
import { allAt } from '../../src/domain/kubernetes/components';
import type { EtcdFacts, EtcdMemberFact, MachineFacts } from '../../src/domain/machines/machine-facts';
import { IN_SERVICE } from '../../src/domain/machines/departure';
import { failingKinds, OUTAGE_LIMIT_MS, OUTAGE_PROBES } from '../../src/domain/machines/machine-outages';
import { planPoolNodes } from '../../src/domain/planner/autoscaling/plan-pool-nodes';
import type {
  ClusterSnapshot,
  ClusterView,
  MachineRequestView,
  MachineSetView,
  MachineView,
  ManifestView,
  RemediationView,
  WantedMachineView,
} from '../../src/domain/planner/model/cluster-snapshot';
import { componentsOf, isComponentWorking } from '../../src/domain/planner/observe/health/observe-components';
import { readDeparture } from '../../src/domain/planner/observe/supply/read-departure';
import type { UnregisteredSchematic } from '../../src/domain/schematic/schematic';
import { UNSET_CLUSTER_VIEW, UNSET_MACHINE_VIEW } from './unset-facts';

export const T0 = new Date('2026-01-01T00:00:00Z');
export const later = (ms: number): Date => new Date(T0.getTime() + ms);

const source: MachineSource = { kind: 'managed', provider: 'default', size: 'm' };
const set = {
  name: 'control-planes',
  role: 'control-plane',
  source,
  patches: [],
  labels: {},
  annotations: {},
} as const;

export const A_SPEC: ClusterSpec = {
  name: 'demo',
  labels: {},
  annotations: {},
  talosVersion: '1.13.9',
  kubernetesVersion: '1.36.3',
  features: {
    diskEncryption: false,
    enableWorkloadProxy: false,
    useEmbeddedDiscoveryService: false,
    enableNodeAuditSkip: false,
    backupIntervalSeconds: 0,
  },
  patches: [],
  manifests: [],
  controlPlane: set,
  workers: [],
  machines: [],
};

export const A_CONFIG_CHANGE = { hash: 'hash', sentAt: T0, baseline: { passing: [], components: {} } };

const A_CLUSTER: ClusterView = {
  ...UNSET_CLUSTER_VIEW,
  id: 'cluster',
  name: 'demo',
  managed: true,
  generation: 1,
  spec: A_SPEC,
  hasSecrets: true,
  rotations: 0,
  wasReady: false,
  strays: [],
  unprotectedUpgrade: false,
  konnectivity: false,
  hiddenNodes: false,
  mayServeChain: false,
};

type MachineIs =
  | 'new'
  | 'maintenance'
  | 'installing'
  | 'waiting'
  | 'member'
  | 'ready'
  | 'down'
  | 'wiped'
  | 'foreign'
  | 'gone';

/** A control plane of machines a, b, c ... with a state for each. */
export class SnapshotBuilder {
  private readonly cluster: Partial<ClusterView> = {};
  private now = T0;
  private readonly sets: MachineSetView[] = [];
  private readonly requests: MachineRequestView[] = [];
  private readonly machines: MachineView[] = [];
  private readonly wanted: WantedMachineView[] = [];
  private readonly otherMembers: EtcdMemberFact[] = [];
  private readonly remediations: RemediationView[] = [];
  private affiliatesCleaned = false;
  private manifests: readonly ManifestView[] = [];
  private unregistered: readonly UnregisteredSchematic[] = [];

  constructor(replicas: number) {
    this.set({ id: 'cps', name: 'control-planes', replicas });
  }

  set(values: Partial<MachineSetView> & Pick<MachineSetView, 'id' | 'name' | 'replicas'>): this {
    const index = this.sets.findIndex((s) => s.id === values.id);
    const supply = { providerId: 'provider', shape: { cpus: 2, memoryBytes: 4, diskBytes: 8 } };
    const next: MachineSetView = {
      role: 'control-plane',
      sourceKind: 'managed',
      retired: false,
      upgradeParallelism: 1,
      updateParallelism: 1,
      wantedMachineIds: [],
      supply,
      requestSet: { id: `${values.id}-requests`, replicas: values.replicas, reshaped: false },
      ...values,
    };
    this.sets.splice(index < 0 ? this.sets.length : index, index < 0 ? 0 : 1, next);
    return this;
  }

  applies(...manifests: readonly ManifestView[]): this {
    this.manifests = manifests;
    return this;
  }

  /** The template's image is not registered at the Image Factory, or was rejected. */
  unknownImage(failure?: UnregisteredSchematic['failure']): this {
    this.unregistered = [{ key: 'a', text: 'customization: {}', ...(failure && { failure }) }];
    return this;
  }

  at(now: Date): this {
    this.now = now;
    return this;
  }

  with(values: Partial<ClusterView>): this {
    Object.assign(this.cluster, values);
    return this;
  }

  request(name: string, values: Partial<MachineRequestView> = {}): this {
    this.requests.push({
      id: `request-${name}`,
      name,
      setId: 'cps',
      phase: 'Pending',
      createdAt: T0,
      neverClaimed: true,
      givenUp: false,
      outdated: false,
      moveSide: 'none',
      placement: 'current',
      ...values,
    });
    return this;
  }

  named(name: string, availability: WantedMachineView['availability'], setId = 'cps'): this {
    this.wanted.push({ machineId: name, setId, hostname: name, availability });
    return this;
  }

  /** A machine and the request that it was made for. */
  machine(name: string, is: MachineIs, values: Partial<MachineView> = {}): this {
    const request = {
      phase: 'Provisioned',
      neverClaimed: false,
      machineId: name,
      setId: values.setId ?? 'cps',
    } as const;
    return this.request(name, request).bare(name, is, { requestId: `request-${name}`, ...values });
  }

  /** A machine that nobody requested. */
  bare(name: string, is: MachineIs, values: Partial<MachineView> = {}): this {
    const role = values.setId === undefined ? 'control-plane' : 'worker';
    const facts = role === 'control-plane' ? factsOf(name, is) : workerFacts(factsOf(name, is));
    this.machines.push({
      ...UNSET_MACHINE_VIEW,
      id: name,
      setId: 'cps',
      role,
      kubernetes: { versions: allAt(role, A_SPEC.kubernetesVersion) },
      hostname: name,
      gone: is === 'gone',
      desiredConfigHash: 'hash',
      locked: false,
      installation: 'Unconfigured',
      departure: IN_SERVICE,
      factsAt: this.now,
      firstSeenAt: T0,
      history: {},
      ...(facts && { facts }),
      ...(!['new', 'maintenance'].includes(is) && { configHash: 'hash', configAppliedAt: T0 }),
      ...values,
    });
    return this;
  }

  /** Overrides a machine's facts. */
  seen(name: string, facts: Partial<MachineFacts>): this {
    const index = this.machines.findIndex((m) => m.id === name);
    const machine = this.machines[index];
    if (machine?.facts !== undefined) {
      this.machines[index] = { ...machine, facts: { ...machine.facts, ...facts } };
    }
    return this;
  }

  /** Overrides fields of an existing machine. */
  marked(name: string, values: Partial<MachineView>): this {
    const index = this.machines.findIndex((m) => m.id === name);
    const machine = this.machines[index];
    if (machine !== undefined) {
      this.machines[index] = { ...machine, ...values };
    }
    return this;
  }

  leaving(name: string, values: Partial<MachineRequestView> = {}): this {
    const index = this.requests.findIndex((r) => r.name === name);
    const request = this.requests[index];
    if (request !== undefined) {
      this.requests[index] = { ...request, deprovisionRequestedAt: T0, ...values };
    }
    return this;
  }

  /** Adds etcd members that have no reachable machine. */
  members(...others: readonly EtcdMemberFact[]): this {
    this.otherMembers.push(...others);
    return this;
  }

  /** Overrides fields of a machine's request. */
  requested(name: string, values: Partial<MachineRequestView>): this {
    const index = this.requests.findIndex((r) => r.name === name);
    const request = this.requests[index];
    if (request !== undefined) {
      this.requests[index] = { ...request, ...values };
    }
    return this;
  }

  remediated(values: Partial<RemediationView> & Pick<RemediationView, 'hostname'>): this {
    const { hostname } = values;
    const base = { id: `remediation-${hostname}`, setId: 'cps', requestId: `request-${hostname}` };
    this.remediations.push({ ...base, attempt: 1, startedAt: T0, ...values });
    return this;
  }

  cleaned(): this {
    this.affiliatesCleaned = true;
    return this;
  }

  build(): ClusterSnapshot {
    const answering = this.machines
      .filter((m) => m.facts?.etcd !== undefined)
      .map((m) => ({ id: m.id, hostname: m.hostname, isLearner: false }));
    const members = [...answering, ...this.otherMembers];
    const machines = this.machines
      .map((m): MachineView => (m.configAppliedAt ? { ...m, installation: 'ConfigApplied' } : m))
      .map((m) => withOutages(m, this.now))
      .map(withRuns)
      .map((m) =>
        m.facts?.etcd === undefined || m.facts.etcd.members.length > 0
          ? m
          : { ...m, facts: { ...m.facts, etcd: { ...m.facts.etcd, members } } },
      );
    // The pools' claims have just been listed, unless the test says otherwise.
    const claims = { holders: [], triedAt: this.now.getTime() };
    const sets = this.sets.map((one) =>
      one.role === 'worker' ? { ...one, turnover: { claims, ...one.turnover } } : one,
    );
    const { now, requests, wanted, remediations, affiliatesCleaned } = this;
    const { talosVersion, kubernetesVersion } = this.cluster.spec ?? A_SPEC;
    const bootstrapManifests = { talosVersion, kubernetesVersion, at: now, kept: [] };
    const cluster = { ...A_CLUSTER, bootstrapManifests, ...this.cluster };
    const rest = {
      unregistered: this.unregistered,
      manifests: this.manifests,
      remediations,
      affiliatesCleaned,
    };
    const records = { cluster, now, sets, requests, wanted, ...rest };
    const snapshot = {
      ...records,
      machines: machines.map((m) => ({ ...m, departure: readDeparture(records, m) })),
    };
    return 'poolNodes' in this.cluster ? snapshot : withSyncedNodes(snapshot);
  }
}

/** The workers' Nodes have their labels, unless the test gives an autoscaled pool. */
function withSyncedNodes(snapshot: ClusterSnapshot): ClusterSnapshot {
  const { cluster, sets, now } = snapshot;
  const [step] = sets.some(({ autoscale }) => autoscale) ? [] : planPoolNodes({ ...snapshot }).steps;
  if (step?.type !== 'SyncPoolNodes') {
    return snapshot;
  }
  const poolNodes = {
    fingerprint: step.fingerprint,
    at: now.toISOString(),
    isAutoscaled: false,
    isRunning: false,
    conflicts: [],
  };
  return { ...snapshot, cluster: { ...cluster, poolNodes } };
}

/** Gives a machine the outages that probes would have recorded had it been in its state since it became unhealthy. */
function withOutages(machine: MachineView, now: Date): MachineView {
  const { facts, role, history, configAppliedAt, firstSeenAt } = machine;
  if (facts === undefined || history.outages !== undefined) {
    return machine;
  }
  const startedAt = history.healthyAt === undefined ? (configAppliedAt ?? firstSeenAt) : now;
  const since = history.silentSince ?? history.unhealthySince ?? startedAt;
  const isConfirmed = now.getTime() - since.getTime() >= OUTAGE_LIMIT_MS;
  const outage = { since, probes: OUTAGE_PROBES, ...(isConfirmed && { confirmed: true }) };
  const outages = Object.fromEntries(failingKinds(facts, role).map((kind) => [kind, outage]));
  return { ...machine, history: { ...history, outages } };
}

/** A member's ready components have run and led for long, unless the test gives its `history.runs`. */
function withRuns(machine: MachineView): MachineView {
  if (machine.role === 'worker' || machine.history.runs !== undefined) {
    return machine;
  }
  const run = { changedAt: T0, readySince: T0, hasRun: true, hasLed: true } as const;
  const working = componentsOf(machine).filter((name) => isComponentWorking(machine, name));
  const runs = Object.fromEntries(working.map((name) => [name, run]));
  return working.length === 0 ? machine : { ...machine, history: { ...machine.history, runs } };
}

/** Workers run neither etcd nor the Kubernetes API. */
function workerFacts(facts: MachineFacts | undefined): MachineFacts | undefined {
  if (facts === undefined) {
    return undefined;
  }
  const { etcd: _etcd, kubernetesReady: _kubernetesReady, services: _services, ...rest } = facts;
  return rest;
}

function factsOf(name: string, is: MachineIs): MachineFacts | undefined {
  const etcd: EtcdFacts = { memberId: name, members: [], leaderId: 'a', isLearner: false, alarms: [] };
  const installed = { talosVersion: A_SPEC.talosVersion, bootId: 'boot' };
  const services = { etcd: { state: 'Preparing', healthy: 'unknown' as const } };
  switch (is) {
    case 'new':
    case 'gone':
      return undefined;
    case 'maintenance':
    case 'wiped':
      return { contact: 'maintenance', stage: 'maintenance' };
    case 'installing':
    case 'down':
      return { contact: 'unreachable' };
    case 'foreign':
      return { contact: 'foreign' };
    case 'waiting':
      return {
        contact: 'configured',
        ...installed,
        stage: 'booting',
        ready: false,
        services,
        unmetConditions: ['services'],
      };
    case 'member':
      return { contact: 'configured', ...installed, stage: 'booting', ready: false, services, etcd };
    case 'ready':
      return {
        contact: 'configured',
        ...installed,
        stage: 'running',
        ready: true,
        services,
        etcd,
        kubernetesReady: true,
      };
  }
}

export const aCluster = (replicas: number): SnapshotBuilder => new SnapshotBuilder(replicas);
