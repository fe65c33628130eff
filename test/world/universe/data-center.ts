/** All machines that exist, the etcd clusters that they form, and what they do by themselves: boot, join, promote. */
import { FIRST_AUTHORITY } from './world-secrets';
import type { Clock } from './clock';
import { Etcd, type Member } from './etcd';
import { LeaderLeases } from './leader-leases';
import type { Machine } from './machine';
import { breakageOfRelease } from './breakages';

export const LOOK_MS = 5_000;
/** Stands for whatever token a snapshot holds. */
const RESTORED_TOKEN = 'restored';

export class DataCenter {
  readonly machines: Machine[] = [];
  /** By the identity of their cluster. */
  readonly etcds = new Map<string, Etcd>();
  /** Discovery records: node id to hostname, by discovery ID. */
  readonly affiliates = new Map<string, Map<string, string>>();
  /** The IDs of the clusters whose health checks fail. */
  readonly failingChecks = new Set<string>();
  /** How long a learner needs until it can vote. */
  learnerMs = 10_000;
  /** Talos cannot be installed until then. */
  installsFailUntil = 0;
  isDiscoveryAway = false;
  discoveryAwayAt = -Infinity;
  /** Only the machines cannot reach discovery until then. */
  discoveryBlockedUntil = 0;
  private founded = 0;
  private readonly leases = new WeakMap<Etcd, LeaderLeases>();
  /** By cluster: a counter of observable changes to its machines. */
  private readonly news = new Map<string, number>();
  private readonly sights = new Map<string, string>();

  constructor(private readonly clock: Clock) {}

  start(changed: () => void): void {
    this.clock.after(LOOK_MS, () => {
      this.live();
      changed();
      this.start(changed);
    });
  }

  byEndpoint(endpoint: string): Machine | undefined {
    return this.machines.find((m) => endpoint === `${m.id}:50000`);
  }

  etcdOf(machine: Machine): Etcd | undefined {
    return machine.config && this.etcds.get(machine.config.identity);
  }

  /** @param revision the last write of the snapshot that it is restored from. */
  found(
    machine: Machine,
    { identity, hostname }: { identity: string; hostname: string },
    revision = 0,
  ): void {
    const find = (id: string): Machine | undefined => this.machines.find((m) => m.id === id);
    const etcd = new Etcd(
      `${identity.replace(/\D/g, '').slice(-4)}${this.founded}`,
      (id) => find(id)?.isUp === true && find(id)?.memberId !== undefined && find(id)?.isStalled === false,
      (id) => find(id)?.isCutFromPeers === true,
      (id) => breakageOfRelease(find(id)?.talosVersion ?? '') !== 'apiServer',
    );
    this.founded += 1;
    etcd.revision = revision;
    etcd.restoredAt = revision === 0 ? undefined : this.clock.now;
    // A snapshot lacks objects created after it.
    etcd.bootstrapTokens = new Set(revision === 0 ? [] : [RESTORED_TOKEN]);
    etcd.publishedCas = new Set(revision === 0 ? [] : [FIRST_AUTHORITY]);
    etcd.manifests = revision === 0 ? machine.manifests : 'older';
    this.etcds.set(identity, etcd);
    machine.memberId = etcd.add(machine.id, hostname, this.clock.now, false).id;
    etcd.settle();
  }

  private discover(): void {
    const { now } = this.clock;
    this.discoveryAwayAt = this.isDiscoveryAway ? now : this.discoveryAwayAt;
    const isReachable = !this.isDiscoveryAway && now >= this.discoveryBlockedUntil;
    for (const machine of this.machines) {
      if (isReachable) {
        machine.lostPeersAt = undefined;
      } else if (machine.isOff || now < machine.awayUntil || machine.config === undefined) {
        machine.lostPeersAt ??= now;
      }
    }
  }

  /** The control-plane machines of this one's cluster, without those that discovery refuses. */
  controlPlaneOf({ config }: Machine): Machine[] {
    return this.machines.filter(
      (m) => m.exists && m.isControlPlane && !m.isRefused && m.config?.identity === config?.identity,
    );
  }

  /** A worker gets its certificate, and the CAs that it trusts, from a member with its token and discovery ID. */
  askTrustd(worker: Machine): void {
    const { config } = worker;
    const members = this.controlPlaneOf(worker);
    const matching = members.filter(
      (m) => m.config?.trustdToken === config?.trustdToken && m.config?.discoveryId === config?.discoveryId,
    );
    const isRejected = members.length > 0 && matching.length === 0;
    worker.lacksCertificate = isRejected && (worker.lacksCertificate || this.clock.now < worker.awayUntil);
    const signer = matching.find((m) => m.isUp)?.config;
    if (worker.awaitsTrustd && config !== undefined && signer !== undefined) {
      worker.config = { ...config, authority: signer.authority, trusted: signer.trusted };
      worker.awaitsTrustd = false;
    }
  }

  /** Makes a learner a voter if it is in touch with the leader. Returns whether it is a voter now. */
  promote(etcd: Etcd, member: Member): boolean {
    const machine = this.machines.find((m) => m.id === member.machineId);
    if (machine?.isUp === true && !machine.isCutFromPeers && etcd.isAvailable) {
      member.isLearner = false;
      etcd.settle();
    }
    return !member.isLearner;
  }

  private live(): void {
    this.discover();
    this.machines.filter((m) => m.config?.role === 'worker').forEach((m) => this.askTrustd(m));
    for (const etcd of this.etcds.values()) {
      etcd.settle();
      const ripe = etcd.members.find((m) => m.isLearner && this.clock.now - m.joinedAt >= this.learnerMs);
      if (ripe !== undefined) {
        this.promote(etcd, ripe);
      }
    }
    this.machines.filter((m) => m.isUp && m.config !== undefined).forEach((m) => this.boot(m));
    this.electLeaders();
    this.lookAround();
  }

  leasesOf(etcd: Etcd): LeaderLeases {
    const leases = this.leases.get(etcd) ?? new LeaderLeases();
    this.leases.set(etcd, leases);
    return leases;
  }

  private electLeaders(): void {
    const members = this.machines.filter((m) => m.exists && m.memberId !== undefined);
    for (const etcd of this.etcds.values()) {
      const voters = members.filter((m) =>
        etcd.members.some(({ id, isLearner }) => id === m.memberId && !isLearner),
      );
      this.leasesOf(etcd).elect(etcd, voters, this.clock.now);
    }
  }

  newsOf(clusterId: string): number {
    return this.news.get(clusterId) ?? 0;
  }

  changed({ clusterId }: Machine): void {
    this.news.set(clusterId, this.newsOf(clusterId) + 1);
  }

  private lookAround(): void {
    for (const machine of this.machines) {
      machine.sample(this.etcdOf(machine));
      const { id, sight } = machine;
      if (sight !== this.sights.get(id)) {
        this.sights.set(id, sight);
        this.changed(machine);
      }
    }
  }

  private boot(machine: Machine): void {
    const { config, id } = machine;
    if (config === undefined || machine.isStalled) {
      return;
    }
    machine.runTimers();
    const affiliates = this.affiliates.get(config.discoveryId) ?? new Map<string, string>();
    if (!machine.isRefused) {
      this.affiliates.set(config.discoveryId, affiliates.set(`node-${id}`, config.hostname));
    }
    const etcd = this.etcdOf(machine);
    if (config.role === 'worker' || etcd === undefined) {
      return;
    }
    if (machine.memberId !== undefined && etcd.isAvailable) {
      etcd.bootstrapTokens.add(config.bootstrapToken);
      etcd.publishedCas.add(config.authority);
    }
    if (machine.memberId !== undefined && !etcd.members.some((m) => m.id === machine.memberId)) {
      // Its data says that it was removed for good.
      machine.memberId = undefined;
      machine.etcdEnded = 'removed';
    }
    const sharesIdentity = this.controlPlaneOf(machine).some(
      (m) => m.memberId !== undefined && m.config?.discoveryId === config.discoveryId,
    );
    const findsMembers =
      sharesIdentity && !machine.isCutFromPeers && !machine.isRefused && machine.lostPeersAt === undefined;
    if (machine.memberId === undefined && machine.etcdEnded === undefined && findsMembers) {
      this.join(machine, etcd, config.hostname);
    }
  }

  /** One learner at a time. As in Talos, an old member of the same machine or name is removed first. */
  private join(machine: Machine, etcd: Etcd, hostname: string): void {
    const earlier = etcd.members.find((m) => m.machineId === machine.id || m.name === hostname);
    if (!etcd.isAvailable || (earlier !== undefined && etcd.remove(earlier.id) !== 'removed')) {
      return;
    }
    if (etcd.takesAnother) {
      machine.memberId = etcd.add(machine.id, hostname, this.clock.now).id;
    }
  }
}
