/** A machine's kubelet and static pods, which restart with the delays of Talos. */
import {
  COMPONENT_NAMES,
  COMPONENTS,
  type ComponentVersions,
} from '../../../src/domain/kubernetes/components';
import type { ContainerFact, MachineFacts, ServiceFact } from '../../../src/domain/machines/machine-facts';
import { minorOf } from '../../../src/domain/versions/parse-version';
import { breakageOfConfig, type Breakage } from './breakages';

const IMAGE = /image: \S+\/(kube[\w-]*):v(\S+)/g;
/** The kubelet fetches the pod specs, and Talos reads the pod statuses, at these intervals. */
const SPEC_POLL_MS = 20_000;
const STATUS_POLL_MS = 15_000;
/** Talos first checks a kubelet's health this long after starting it. */
const UNKNOWN_HEALTH_MS = 2_000;
/** A kubelet of another minor version starts new pods at once, and stops the old ones this much later. */
const ORPHAN_MS = 8_000;
const BACK_OFF_MS = 10_000;
/** Talos renews the pods' secrets at this interval from its boot on, which replaces them. */
export const SECRETS_RENEWAL_MS = 182.5 * 86_400_000;
const KUBELET_CERTIFICATE_MS = 365 * 86_400_000 - 3_600_000;
export const STATIC_PODS = ['apiServer', 'controllerManager', 'scheduler'] as const;
export type StaticPod = (typeof STATIC_PODS)[number];

interface Pod {
  readonly id: string;
  readonly spec: string;
  readonly version: string;
  /** From when the kubelet reports this pod. */
  readonly listedAt: number;
  /** When the previous pod stops. */
  readonly startsAt: number;
  /** Never, if it crashes on a bad flag. */
  readonly readyAt: number;
  readonly restarts: number;
}

export interface Period {
  readonly from: number;
  readonly until: number;
}

interface Listed {
  readonly name: StaticPod;
  readonly pod: Pod;
  readonly isReady: boolean;
}

type PodFacts = Pick<
  MachineFacts,
  'kubernetesVersions' | 'staticPods' | 'kubeletSpec' | 'staticPodSpecs' | 'containers'
>;

export class KubernetesParts {
  versions: ComponentVersions = {};
  private readonly pods: Record<StaticPod, Pod[]> = { apiServer: [], controllerManager: [], scheduler: [] };
  private created = 0;
  private cas = '';
  private kubeletStoppedAt = 0;
  private kubeletHealthyAt = 0;
  private secretsVersion = 0;
  /** A boot and a change of the kubelet's config or CAs give it a new certificate. A restart does not. */
  certificateExpiresAt = Infinity;
  /** The statuses that Talos read last before that certificate expired. */
  private frozen: readonly Listed[] | undefined;

  /** What the config that it has taken breaks. */
  breakage: Breakage | undefined;

  /** @param brokenByRelease says what the machine's Talos release breaks now. */
  constructor(private readonly brokenByRelease: () => Breakage | undefined) {}

  /** Takes a config. Returns when the API server will be down because of it, if it restarts. */
  take(config: string, cas: string, now: number, startMs: () => number): Period | undefined {
    const named = new Map([...config.matchAll(IMAGE)].map(([, name = '', version = '']) => [name, version]));
    const { kubelet: before } = this.versions;
    this.versions = Object.fromEntries(
      COMPONENTS.flatMap((one) => {
        const version = named.get(COMPONENT_NAMES[one]);
        return version === undefined ? [] : [[one, version]];
      }),
    );
    const { kubelet = '', scheduler } = this.versions;
    if (kubelet !== before || cas !== this.cas) {
      this.kubeletStoppedAt = now;
      this.renewCertificate(now);
      // A kubelet starts faster than an API server.
      this.kubeletHealthyAt = now + startMs() / 2;
    }
    this.cas = cas;
    const orphans = before !== undefined && minorOf(kubelet) !== minorOf(before);
    this.breakage = scheduler === undefined ? undefined : breakageOfConfig(config);
    const hasChain = config.includes('tls-sni-cert-key');
    const [apiServer] = STATIC_PODS.map((name) => {
      const version = this.versions[name];
      // The scheduler's config is one of the files whose versions are part of the API server's spec.
      const isBad = this.breakage === name;
      const hasBadFlag = isBad || (name === 'controllerManager' && this.breakage === 'leader');
      const spec = [
        version,
        cas,
        hasBadFlag && this.breakage,
        ...(name === 'apiServer' ? [scheduler, hasChain] : []),
      ].join();
      const last = this.pods[name].at(-1);
      if (version === undefined || (spec === last?.spec && !orphans)) {
        return undefined;
      }
      const listedAt = last === undefined ? now : this.nextSync(now);
      const startsAt = listedAt + (orphans ? ORPHAN_MS : 0);
      const readyAt = isBad ? Infinity : startsAt + startMs();
      const pod = { id: `${++this.created}`, spec, version, listedAt, startsAt, readyAt, restarts: 0 };
      this.pods[name] = [...this.pods[name].filter((one) => one.listedAt <= now).slice(-2), pod];
      return pod;
    });
    return apiServer && { from: apiServer.startsAt, until: apiServer.readyAt };
  }

  renewCertificate(now: number): void {
    this.certificateExpiresAt = now + KUBELET_CERTIFICATE_MS;
    this.frozen = undefined;
  }

  /** Call it regularly. */
  checkCertificate(now: number): void {
    if (now >= this.certificateExpiresAt) {
      this.frozen ??= this.listed(now);
    }
  }

  /** Talos has issued new secrets, so the kubelet replaces every pod. */
  renewSecrets(now: number): void {
    this.secretsVersion += 1;
    for (const name of STATIC_PODS) {
      const last = this.pods[name].at(-1);
      const startsAt = this.nextSync(now);
      if (last !== undefined) {
        const readyAt = last.readyAt === Infinity ? Infinity : startsAt + BACK_OFF_MS;
        const next = { id: `${++this.created}`, listedAt: startsAt, startsAt, readyAt, restarts: 0 };
        this.pods[name] = [...this.pods[name].slice(-2), { ...last, ...next }];
      }
    }
  }

  areReady(now: number): boolean {
    return now >= this.kubeletHealthyAt && STATIC_PODS.every((name) => this.isReady(name, now));
  }

  isReady(name: StaticPod, now: number): boolean {
    return now >= (this.podsOf(name).findLast(({ startsAt }) => startsAt <= now)?.readyAt ?? 0);
  }

  /** Talos's readiness covers the kubelet, and only the pod statuses that Talos has. */
  seemReady(now: number): boolean {
    return now >= this.kubeletHealthyAt && Object.values(this.facts(now).staticPods ?? {}).every(Boolean);
  }

  /** The facts that Talos reports. The kubelet's version is the desired one, and kube-proxy has none. */
  facts(now: number): PodFacts {
    const { kubelet = '' } = this.versions;
    const offered = STATIC_PODS.flatMap((name) => {
      const spec = this.pods[name].at(-1)?.spec;
      return spec === undefined ? [] : [[COMPONENT_NAMES[name], `${spec},${this.secretsVersion}`] as const];
    });
    const listed = this.frozen ?? this.listed(now);
    const byPod = <T>(value: (one: Listed) => T): Record<string, T> =>
      Object.fromEntries(listed.map((one) => [COMPONENT_NAMES[one.name], value(one)]));
    return {
      kubernetesVersions: {
        kubelet,
        ...Object.fromEntries(listed.map((one) => [one.name, one.pod.version])),
      },
      kubeletSpec: kubelet,
      ...(offered.length > 0 && { staticPodSpecs: Object.fromEntries(offered) }),
      ...(listed.length > 0 && {
        staticPods: byPod(({ isReady }) => isReady),
        containers: byPod(({ pod }) => containerOf(pod)),
      }),
    };
  }

  /** The containers that the runtime runs. Unlike the pod statuses, they are current. */
  runningContainers(now: number): Record<string, string[]> {
    const running = (pods: readonly Pod[]): Pod[] =>
      pods.filter(
        ({ listedAt, readyAt }, index) =>
          listedAt <= now && readyAt !== Infinity && now < (pods[index + 1]?.startsAt ?? Infinity),
      );
    return Object.fromEntries(
      STATIC_PODS.map((name) => [COMPONENT_NAMES[name], running(this.podsOf(name)).map(({ id }) => id)]),
    );
  }

  containerId(name: StaticPod, now: number): string | undefined {
    return this.pods[name].findLast(({ startsAt }) => startsAt <= now)?.id;
  }

  /** The kubelet starts another container, after a back-off if this one has crashed. */
  restartContainer(name: StaticPod, now: number, because: 'asked' | 'crash'): void {
    const last = this.pods[name].at(-1);
    if (last !== undefined && last.readyAt <= now) {
      const readyAt = now + (because === 'crash' ? BACK_OFF_MS : 0);
      const next = {
        id: `${++this.created}`,
        listedAt: now,
        startsAt: now,
        readyAt,
        restarts: last.restarts + 1,
      };
      this.pods[name] = [...this.pods[name].slice(-2), { ...last, ...next }];
    }
  }

  restartKubelet(now: number): void {
    this.frozen &&= [];
    this.kubeletStoppedAt = now;
    this.kubeletHealthyAt = Math.max(now, this.kubeletHealthyAt);
  }

  kubelet(now: number): ServiceFact {
    const startedAt = this.kubeletHealthyAt - UNKNOWN_HEALTH_MS;
    if (now < startedAt) {
      return { state: 'Preparing', healthy: false, since: `${this.kubeletStoppedAt}` };
    }
    return now < this.kubeletHealthyAt
      ? { state: 'Running', healthy: 'unknown', since: `${startedAt}` }
      : { state: 'Running', healthy: true, since: `${this.kubeletHealthyAt}` };
  }

  private listed(now: number): Listed[] {
    const readAt = now - (now % STATUS_POLL_MS);
    return STATIC_PODS.flatMap((name) => {
      const pod = this.podsOf(name).findLast(({ listedAt }) => listedAt <= readAt);
      // Until the old pod stops, it answers the probes of the new one.
      return pod === undefined || readAt < this.kubeletHealthyAt
        ? []
        : [{ name, pod, isReady: readAt < pod.startsAt || readAt >= pod.readyAt }];
    });
  }

  private podsOf(name: StaticPod): readonly Pod[] {
    const pods = this.pods[name];
    return this.brokenByRelease() === name ? pods.map((pod) => ({ ...pod, readyAt: Infinity })) : pods;
  }

  private nextSync(now: number): number {
    return now < this.kubeletHealthyAt ? this.kubeletHealthyAt : now - (now % SPEC_POLL_MS) + SPEC_POLL_MS;
  }
}

const containerOf = ({ id, readyAt, restarts }: Pod): ContainerFact =>
  readyAt === Infinity ? { id, restarts: 5, waiting: 'CrashLoopBackOff' } : { id, restarts };
