/** The true state of a simulated machine. */
import { trustedBundle } from '../../../src/domain/machine-config/secrets/rotate-cas';
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import type { MachineFacts } from '../../../src/domain/machine/machine-facts';
import type { ClaimedRequest } from '../../../src/modules/providers/machine-request.repository';
import type { Clock } from './clock';
import type { Etcd } from './etcd';
import { KubernetesParts } from './kubernetes-parts';

/** What its config says that matters here. */
export interface Config {
  /** `cluster.id` of the secrets, which identifies its cluster. */
  readonly identity: string;
  readonly hostname: string;
  readonly role: 'control-plane' | 'worker';
  readonly text: string;
  /** The CA that signed its certificate, and the CAs that it trusts. */
  readonly authority: string;
  readonly trusted: string;
}

export const BOOT_MS = 25_000;
/** Time until its services are ready. */
const WARM_UP_MS = 5_000;

export class Machine {
  readonly requestId: string;
  readonly clusterId: string;
  talosVersion: string;
  exists = true;
  /** It is powered on but unresponsive. */
  isHung = false;
  isOff = false;
  /** It cannot be powered on. */
  isBroken = false;
  /** Its Talos API hangs, while etcd and Kubernetes serve. */
  talosHangsUntil = 0;
  /** Its provider's inventory omits it. */
  unlistedUntil = 0;
  awayUntil = 0;
  /** The cause of its last outage: a requested reboot, or a fault. */
  awayBecause: 'asked' | 'fate' | undefined;
  cutFromPlatformUntil = 0;
  cutFromPeersUntil = 0;
  boots = 1;
  config: Config | undefined;
  kubernetes = new KubernetesParts();
  memberId: string | undefined;
  /** The last revision of the uploaded snapshot. */
  snapshot: number | undefined;
  /** Its member was removed. etcd stays down until the next boot (left) or reset (removed). */
  etcdEnded: 'left' | 'removed' | undefined;
  hasAlarmUntil = 0;

  constructor(
    readonly id: string,
    readonly ref: string,
    /** The request that it was created for. */
    { requestId, clusterId, talosVersion }: Pick<ClaimedRequest, 'requestId' | 'clusterId' | 'talosVersion'>,
    /** The tenant that owns its provider. */
    readonly ownerId: string,
    readonly providerId: string,
    private readonly clock: Clock,
  ) {
    this.requestId = requestId;
    this.clusterId = clusterId;
    this.talosVersion = talosVersion;
  }

  get isUp(): boolean {
    return this.exists && !this.isOff && !this.isHung && this.clock.now >= this.awayUntil;
  }

  get answersPlatform(): boolean {
    return this.isReachable && this.clock.now >= this.talosHangsUntil;
  }

  get isReachable(): boolean {
    return this.isUp && this.clock.now >= this.cutFromPlatformUntil;
  }

  /** Since when it answers, if it does. */
  get silentUntil(): number {
    return Math.max(this.awayUntil, this.cutFromPlatformUntil, this.talosHangsUntil);
  }

  get isCutFromPeers(): boolean {
    return this.clock.now < this.cutFromPeersUntil;
  }

  get isControlPlane(): boolean {
    return this.config?.role === 'control-plane';
  }

  /** The versions of its bootstrap manifests: Talos and kube-proxy. */
  get manifests(): string {
    return `${this.talosVersion} ${this.kubernetes.versions.proxy}`;
  }

  /** The state that can change with time alone. */
  get sight(): string {
    const { now } = this.clock;
    const isWarm = now >= this.awayUntil + WARM_UP_MS;
    return `${this.answersPlatform}${isWarm}${this.memberId}${this.isCutFromPeers}${now < this.hasAlarmUntil}${this.kubernetes.areReady(now)}`;
  }

  reboot(because: 'asked' | 'fate', ms = BOOT_MS): void {
    this.awayUntil = this.clock.now + ms;
    this.awayBecause = because;
    this.isHung = false;
    this.talosHangsUntil = 0;
    this.boots += 1;
    this.etcdEnded = this.etcdEnded === 'removed' ? 'removed' : undefined;
  }

  powerOn(): void {
    if (this.isOff && !this.isBroken) {
      this.isOff = false;
      this.reboot('fate');
    }
  }

  wipe(): void {
    this.config = undefined;
    this.kubernetes = new KubernetesParts();
    this.memberId = undefined;
    this.snapshot = undefined;
    this.etcdEnded = undefined;
  }

  /** Whether both sides trust each other's certificates. */
  knows(secrets: SecretsBundle | undefined): boolean {
    const { config } = this;
    return (
      secrets !== undefined &&
      config?.identity === secrets.cluster.id &&
      config.trusted.includes(secrets.certs.os.crt) &&
      trustedBundle(secrets, 'os').includes(config.authority)
    );
  }

  /** The facts that an authenticated probe sees. */
  facts(secrets: SecretsBundle | undefined, etcd: Etcd | undefined): MachineFacts {
    const { config, talosVersion } = this;
    if (config === undefined) {
      return { contact: 'maintenance', stage: 'maintenance', talosVersion };
    }
    if (!this.knows(secrets)) {
      return { contact: 'foreign' };
    }
    const { now } = this.clock;
    const isWarm = now >= this.awayUntil + WARM_UP_MS;
    const hasKubernetes = isWarm && this.kubernetes.areReady(now);
    const kubelet = this.kubernetes.kubelet(now);
    const base = {
      contact: 'configured',
      talosVersion,
      bootId: `${this.id}-${this.boots}`,
      hostname: config.hostname,
      nodeId: `node-${this.id}`,
      ...this.kubernetes.facts(now, config.role),
    } as const;
    if (config.role === 'worker') {
      const stage = isWarm ? 'running' : 'booting';
      return { ...base, stage, ready: hasKubernetes, nodeReady: hasKubernetes, services: { kubelet } };
    }
    const own = etcd?.members.find((m) => m.id === this.memberId);
    const services = {
      etcd: { state: own === undefined ? 'Preparing' : 'Running', healthy: own !== undefined },
      kubelet,
    };
    if (etcd === undefined || own === undefined) {
      const waits = { ...base, ready: false, unmetConditions: ['services'] };
      return { ...waits, stage: 'booting', services: { etcd: { state: 'Preparing', healthy: 'unknown' } } };
    }
    const { members, leaderId } = etcd.seenFrom(this.id);
    const serves = leaderId !== undefined && !own.isLearner && hasKubernetes;
    return {
      ...base,
      stage: isWarm ? 'running' : 'booting',
      ready: serves,
      services,
      kubernetesReady: serves,
      nodeReady: serves,
      etcd: {
        memberId: own.id,
        members: members.map(({ id, name, isLearner }) => ({ id, hostname: name, isLearner })),
        isLearner: own.isLearner,
        alarms: this.clock.now < this.hasAlarmUntil ? ['NOSPACE'] : [],
        ...(leaderId !== undefined && { leaderId }),
      },
    };
  }
}
