/** The true state of a simulated machine. */
import { trustedBundle } from '../../../src/domain/machine-config/secrets/rotate-cas';
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import type { MachineFacts } from '../../../src/domain/machines/machine-facts';
import type { ClaimedRequest } from '../../../src/modules/providers/machines/machine-request.repository';
import { BootSlots } from './boot-slots';
import type { Clock } from './clock';
import type { Etcd } from './etcd';
import { KubernetesParts, SECRETS_RENEWAL_MS, type Period } from './kubernetes-parts';
import { identityIn } from './world-secrets';
import { breakageOfRelease, type Breakage } from './breakages';
import { Service } from './service';

/** What its config says that matters here. */
export interface Config {
  /** The first `cluster.id` of the secrets, which identifies its cluster. */
  readonly identity: string;
  readonly discoveryId: string;
  readonly trustdToken: string;
  readonly bootstrapToken: string;
  readonly hostname: string;
  readonly role: 'control-plane' | 'worker';
  readonly text: string;
  /** The CA that signed its certificate, and the CAs that it trusts. */
  readonly authority: string;
  readonly trusted: string;
}

export const BOOT_MS = 25_000;
/** Time until its services are ready. */
export const WARM_UP_MS = 5_000;

/** How long KubeSpan takes a silent peer to be up (`PeerDownInterval` in Talos). */
const PEER_DOWN_MS = 275_000;

/** Faults this close together can look like one to the probes. */
const SERIES_GAP_MS = 5 * 60_000;

export class Machine {
  readonly requestId: string;
  readonly clusterId: string;
  readonly hasDataDisk: boolean;
  talosVersion: string;
  exists = true;
  /** It is powered on but unresponsive. */
  isHung = false;
  isOff = false;
  isInstalled = false;
  /** It rebooted without an installed Talos, and is unreachable until it boots with a fresh secret. */
  lacksIdentity = false;
  /** It cannot be powered on. */
  isBroken = false;
  /** Its Talos API hangs, while etcd and Kubernetes serve. */
  talosHangsUntil = 0;
  /** Its provider's inventory omits it. */
  unlistedUntil = 0;
  /** Its provider reports it absent, and destroys nothing when asked to. */
  deniedUntil = 0;
  wasReachableWhileDenied = false;
  /** Its provider reported it destroyed, and it still exists. */
  isOrphan = false;
  /** Quorate has left it behind at a lost site. */
  isAbandoned = false;
  /** The discovery service refuses its record, so it finds no peer and none finds it. */
  isRefused = false;
  /** No trustd has accepted the worker since its latest config. */
  awaitsTrustd = false;
  /** No trustd has accepted it since it booted, so its Talos API has not started. */
  lacksCertificate = false;
  /** The file of its serving chain was read since its last wipe. */
  hasShownChain = false;
  /** Since when it has been a worker whose Node is Ready. */
  readySince = Infinity;
  private hasRegistered = false;
  /** When its Node was cordoned, whether a budget refused the latest eviction, and how the drain ended. */
  drain: { readonly since: number; isRefused?: boolean; outcome?: 'emptied' | 'given-up' } | undefined;
  /** It runs a pod whose budget allows no eviction. */
  hasGuardedPod = false;
  /** What held its removal when its Node was last Ready, and for how long. */
  hold: { readonly by: string; readonly since: number; readonly until: number } | undefined;
  /** A person's `force-delete` was accepted for it. */
  isForced = false;
  /** The autoscaler has chosen it for a scale-down. */
  isNamedForScaleDown = false;
  /** Its API server often takes longer than an ordinary probe waits. */
  slowUntil = 0;
  /** Its Node was deleted. A kubelet registers a new one when it starts, unless a webhook rejects it. */
  lacksNode = false;
  nodeRejectedUntil = 0;
  nodeProviderId: string | undefined;
  /** When its latest series of faults began and was last seen. A missing Node is not a fault of the machine. */
  troubledSince = 0;
  lastTroubleAt = 0;
  /** Since when the platform has been able to use its Kubernetes API. */
  servingSince = Infinity;
  awayUntil = 0;
  /** The cause of its last outage: a requested reboot, or a fault. */
  awayBecause: 'asked' | 'fate' | undefined;
  /** When a fault last stopped it or cut it off. */
  lastFaultAt = 0;
  cutFromPlatformUntil = 0;
  cutFromPeersUntil = 0;
  /** When it went down, if it has not reached discovery since. Talos keeps no peers across boots. */
  lostPeersAt: number | undefined;
  boots = 1;
  private bootedAt: number;
  private secretsRenewals = 0;
  /** When Talos last restarted its control-plane components by itself. */
  restartedByTalosAt: number | undefined;
  readonly slots = new BootSlots();
  /** When it last got a config or a release. */
  changedAt = 0;
  /** When it last got a release, by its installation or an upgrade. */
  gotReleaseAt = 0;
  wipedAt: number | undefined;
  config: Config | undefined;
  /** The config that it had before its wipe, until the Node that it registered with it is deleted. */
  wipedConfig: Config | undefined;
  kubernetes = this.newKubernetes();
  readonly service = new Service();
  /** When its API server, which was serving, is down for the latest config or reboot that the server asked for. */
  apiRestart: Period | undefined;
  memberId: string | undefined;
  /** The last revision of the uploaded snapshot. */
  snapshot: number | undefined;
  /** Its member was removed. etcd stays down until the next boot (left) or reset (removed). */
  etcdEnded: 'left' | 'removed' | undefined;
  hasAlarmUntil = 0;
  /** The component that is down until the next boot. */
  crashed: Breakage | undefined;
  /** An extension service keeps its boots from finishing, while all else runs. */
  bootWaitsUntil = 0;

  constructor(
    readonly id: string,
    readonly ref: string,
    /** The request that it was created for. */
    {
      requestId,
      clusterId,
      talosVersion,
      shape,
    }: Pick<ClaimedRequest, 'requestId' | 'clusterId' | 'talosVersion' | 'shape'>,
    /** The tenant that owns its provider. */
    readonly ownerId: string,
    readonly providerId: string,
    private readonly clock: Clock,
  ) {
    this.requestId = requestId;
    this.clusterId = clusterId;
    this.hasDataDisk = shape.dataDiskBytes !== undefined;
    this.talosVersion = talosVersion;
    this.bootedAt = clock.now;
  }

  get isUp(): boolean {
    const boots = this.config === undefined || breakageOfRelease(this.talosVersion) !== 'boot';
    return this.exists && !this.isOff && !this.isHung && this.clock.now >= this.awayUntil && boots;
  }

  /** Its config keeps every service but the Talos API from starting. */
  get isStalled(): boolean {
    return this.kubernetes.breakage === 'boot';
  }

  /** What its release or its config breaks. */
  get breakage(): Breakage | undefined {
    return this.isControlPlane
      ? (breakageOfRelease(this.talosVersion) ?? this.kubernetes.breakage)
      : undefined;
  }

  /** When it last got what breaks it. A config is not the cause of what only its release breaks. */
  get brokenAt(): number {
    return this.kubernetes.breakage === undefined ? this.gotReleaseAt : this.changedAt;
  }

  private newKubernetes(): KubernetesParts {
    return new KubernetesParts(() => this.crashed ?? breakageOfRelease(this.talosVersion));
  }

  get answersPlatform(): boolean {
    return this.isReachable && this.clock.now >= this.talosHangsUntil && !this.lacksCertificate;
  }

  get isReachable(): boolean {
    return this.isUp && !this.lacksIdentity && this.clock.now >= this.cutFromPlatformUntil;
  }

  /** Since when it answers, if it does. */
  get silentUntil(): number {
    return Math.max(this.awayUntil, this.cutFromPlatformUntil, this.talosHangsUntil);
  }

  get isCutFromPeers(): boolean {
    return this.clock.now < this.cutFromPeersUntil || this.isUnrouted;
  }

  /** The others route its address into a tunnel that it no longer knows, unless they may bypass a peer that is down. */
  get isUnrouted(): boolean {
    if (this.lostPeersAt === undefined) {
      return false;
    }
    const mayBypass = this.config?.text.includes('allowDownPeerBypass: true') === true;
    return !(mayBypass && this.clock.now - this.lostPeersAt >= PEER_DOWN_MS);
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
    return `${this.answersPlatform}${isWarm}${this.memberId}${this.isCutFromPeers}${this.lacksNode}${now < this.hasAlarmUntil}${now < this.bootWaitsUntil}${this.kubernetes.areReady(now)}${this.kubernetes.seemReady(now)}`;
  }

  reboot(because: 'asked' | 'fate', ms = BOOT_MS): void {
    this.awayUntil = this.clock.now + ms;
    this.awayBecause = because;
    this.isHung = false;
    this.crashed = undefined;
    this.talosHangsUntil = 0;
    this.boots += 1;
    this.bootedAt = this.clock.now;
    this.secretsRenewals = 0;
    this.kubernetes.renewCertificate(this.clock.now);
    this.talosVersion = this.slots.boot(this.talosVersion);
    this.startKubelet();
    this.etcdEnded = this.etcdEnded === 'removed' ? 'removed' : undefined;
  }

  /** Makes its boot that much older. */
  age(ms: number): void {
    this.bootedAt -= ms;
    this.kubernetes.certificateExpiresAt -= ms;
    this.runTimers();
  }

  /** Does what Talos does by itself after months. Call it regularly. */
  runTimers(): void {
    const { now } = this.clock;
    const renewals = Math.floor((now - this.bootedAt) / SECRETS_RENEWAL_MS);
    this.kubernetes.checkCertificate(now);
    if (this.isControlPlane && renewals > this.secretsRenewals) {
      this.secretsRenewals = renewals;
      this.restartedByTalosAt = now;
      this.kubernetes.renewSecrets(now);
    }
  }

  startKubelet(): void {
    this.lacksNode &&= this.clock.now < this.nodeRejectedUntil;
  }

  /** Records whether it has a fault and whether it serves, for the invariants. */
  sample(etcd: Etcd | undefined): void {
    const { now } = this.clock;
    const runs = this.isReachable && now >= this.awayUntil + WARM_UP_MS && !this.isStalled;
    const works = runs && this.kubernetes.areReady(now);
    const isVoter = etcd?.members.some(({ id, isLearner }) => id === this.memberId && !isLearner) === true;
    const hasEtcd = isVoter && etcd.seenFrom(this.id).leaderId !== undefined;
    const serves = works && hasEtcd;
    this.wasReachableWhileDenied ||= now < this.deniedUntil && this.isReachable;
    this.register(etcd);
    const runsPods = this.config?.role === 'worker' && this.isUp && this.hasRegistered && !this.lacksNode;
    this.readySince = runsPods && this.kubernetes.areReady(now) ? Math.min(this.readySince, now) : Infinity;
    this.servingSince = serves ? Math.min(this.servingSince, now) : Infinity;
    const hasApiServer = runs && hasEtcd && this.kubernetes.isReady('apiServer', now);
    this.service.sample(now, (component) =>
      component === 'node' ? this.readySince <= now : hasApiServer && this.kubernetes.isReady(component, now),
    );
    const isSound = this.config?.role === 'worker' ? works : serves && now >= this.hasAlarmUntil;
    if (!isSound || !this.answersPlatform) {
      this.troubledSince = now - this.lastTroubleAt > SERIES_GAP_MS ? now : this.troubledSince;
      this.lastTroubleAt = now;
    }
  }

  powerOn(): void {
    if (this.isOff && !this.isBroken) {
      this.isOff = false;
      this.reboot('fate');
    }
  }

  failInstallation(): void {
    this.lacksIdentity = true;
    this.reboot('fate');
    this.lastFaultAt = this.clock.now;
  }

  wipe(): void {
    this.wipedAt = this.clock.now;
    this.wipedConfig = this.config ?? this.wipedConfig;
    this.config = undefined;
    this.apiRestart = undefined;
    this.hasRegistered = false;
    this.awaitsTrustd = false;
    this.lacksCertificate = false;
    this.hasShownChain = false;
    this.readySince = Infinity;
    this.drain = undefined;
    this.kubernetes = this.newKubernetes();
    this.memberId = undefined;
    this.snapshot = undefined;
    this.etcdEnded = undefined;
  }

  /** Whether both sides trust each other's certificates. */
  knows(secrets: SecretsBundle | undefined): boolean {
    const { config } = this;
    return (
      secrets !== undefined &&
      config?.identity === identityIn(secrets) &&
      config.trusted.includes(secrets.certs.os.crt) &&
      trustedBundle(secrets, 'os').includes(config.authority)
    );
  }

  /** A kubelet creates its Node through the Kubernetes API. */
  private register(etcd: Etcd | undefined): void {
    this.hasRegistered ||= this.isUp && etcd?.isAvailable === true;
  }

  private readiness(isReady: boolean): Pick<MachineFacts, 'ready' | 'nodeReady' | 'unmetConditions'> {
    return this.lacksNode || (this.config?.role === 'worker' && !this.hasRegistered)
      ? { ready: false, unmetConditions: isReady ? ['nodeReady'] : ['nodeReady', 'staticPods'] }
      : { ready: isReady, nodeReady: isReady };
  }

  private boot(isWarm: boolean): Pick<MachineFacts, 'stage' | 'waitingServices'> {
    return this.clock.now < this.bootWaitsUntil
      ? { stage: 'booting', waitingServices: [{ id: 'ext-agent', message: 'Waiting for a device' }] }
      : { stage: isWarm ? 'running' : 'booting' };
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
    this.register(etcd);
    const isWarm = now >= this.awayUntil + WARM_UP_MS;
    const hasKubernetes = isWarm && this.kubernetes.seemReady(now);
    const kubelet = this.kubernetes.kubelet(now);
    const base = {
      contact: 'configured',
      talosVersion,
      bootId: `${this.id}-${this.boots}`,
      hostname: config.hostname,
      nodeId: `node-${this.id}`,
      ...(config.discoveryId === secrets?.retiring?.cluster?.id && { hasRetiringIdentity: true as const }),
      ...this.kubernetes.facts(now),
    } as const;
    if (config.role === 'worker') {
      return { ...base, ...this.boot(isWarm), ...this.readiness(hasKubernetes), services: { kubelet } };
    }
    const age = {
      uptimeSeconds: Math.floor((now - this.bootedAt) / 1000),
      podStatusesStale: now >= this.kubernetes.certificateExpiresAt,
    };
    const own = etcd?.members.find((m) => m.id === this.memberId);
    const services = {
      etcd: { state: own === undefined ? 'Preparing' : 'Running', healthy: own !== undefined },
      kubelet,
    };
    const discovery = this.lostPeersAt === undefined ? {} : { seesOnlyItself: true as const };
    if (etcd === undefined || own === undefined || this.isStalled) {
      const waits = { ...base, ...age, ready: false, unmetConditions: ['services'] };
      return {
        ...waits,
        ...discovery,
        stage: 'booting',
        services: {
          etcd: { state: this.etcdEnded === 'left' ? 'Finished' : 'Preparing', healthy: 'unknown' },
        },
      };
    }
    const { members, leaderId } = etcd.seenFrom(this.id);
    const hasEtcd = leaderId !== undefined && !own.isLearner;
    return {
      ...base,
      ...age,
      ...this.boot(isWarm),
      ...this.readiness(hasEtcd && hasKubernetes),
      services,
      ...(leaderId === undefined && discovery),
      kubernetesReady: hasEtcd && isWarm && this.kubernetes.isReady('apiServer', now),
      etcd: {
        memberId: own.id,
        members: members.map(({ id, name, isLearner }) => ({ id, hostname: name, isLearner })),
        isLearner: own.isLearner,
        clientPort: 2379,
        alarms: this.clock.now < this.hasAlarmUntil ? ['NOSPACE'] : [],
        ...(leaderId !== undefined && { leaderId }),
      },
    };
  }
}
