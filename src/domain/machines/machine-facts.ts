/** The result of probing a machine's Talos API. Stored as `machines.facts`; only probes write it. */
import type { DiskSpace } from './disk-space';
import type { BlockingWebhook } from '../kubernetes/blocking-webhooks';
import type { ComponentVersions } from '../kubernetes/components';
import type { ObservedLink } from '../link/link-state';
import type { ServingRequest } from '../metrics-server/serving-certificates';
import type { Overlay } from '../schematic/schematic';

export const MACHINE_STAGES = [
  'unknown',
  'booting',
  'installing',
  'maintenance',
  'running',
  'rebooting',
  'shutting down',
  'resetting',
  'upgrading',
] as const;
export type MachineStage = (typeof MACHINE_STAGES)[number];

export interface EtcdMemberFact {
  /** The etcd member ID: 16 hex digits, as talosctl prints it. */
  readonly id: string;
  /** etcd member name = Talos hostname; empty while the member has not started. */
  readonly hostname: string;
  readonly isLearner: boolean;
}

export interface EtcdFacts {
  readonly memberId: string;
  /** The etcd member list as this member reports it. */
  readonly members: readonly EtcdMemberFact[];
  /** Member id of the leader; absent when this member knows none. */
  readonly leaderId?: string;
  readonly isLearner: boolean;
  /** etcd alarms such as NOSPACE or CORRUPT, or etcd's error messages. */
  readonly alarms: readonly string[];
  /** The size of the database file, which counts against the quota. */
  readonly sizeBytes?: number;
  /** The part of the file that defragmentation cannot free. */
  readonly usedBytes?: number;
  /** The port of the member's TLS client URL. */
  readonly clientPort?: number;
}

export interface ServiceFact {
  readonly state: string;
  readonly healthy: boolean | 'unknown';
  /** When the service's health last changed, by the machine's clock. A new value indicates a restart. */
  readonly since?: string;
}

/** A service or volume, with Talos's words about it. Both are untrusted text, and not every reader may see them. */
export interface TalosReport {
  readonly id: string;
  readonly message: string;
}

export interface ContainerFact {
  /** The first 12 characters of the container ID. Absent until the container is created. */
  readonly id?: string;
  readonly restarts: number;
  /** Why the container is not running, such as `CrashLoopBackOff`. */
  readonly waiting?: string;
  /** The kubelet's delay before the next start. It doubles with each crash, and unlike `restarts` a reboot resets it. */
  readonly backOffSeconds?: number;
  /** When it last ended, if that was by SIGKILL. By the machine's clock, in ISO 8601. */
  readonly killedAt?: string;
}

/** By Quorate's clock, the machine's certificate is `expired` or `early`. By the machine's, Quorate's is `refused`. */
export type CertificateFault =
  | { readonly is: 'expired' | 'early'; /** The end or start of its validity. */ readonly at: string }
  | { readonly is: 'refused' };

export interface MachineFacts {
  /**
   * configured: answered over mutual TLS with the cluster's own certificates.
   * maintenance: answered without authentication, waits for a config.
   * unreachable: did not answer. foreign: answered with a certificate of an unknown CA.
   */
  readonly contact: 'configured' | 'maintenance' | 'unreachable' | 'foreign';
  readonly stage?: MachineStage;
  readonly ready?: boolean;
  readonly unmetConditions?: readonly string[];
  /** The running Talos version, without `v`. */
  readonly talosVersion?: string;
  /** The lowest possible Talos version of a machine in maintenance mode that does not report its own. */
  readonly minTalosVersion?: string;
  /** Talos is installed on disk. Reported in maintenance mode only. */
  readonly isInstalled?: boolean;
  /** The system disk's boot partition has no filesystem, so the machine runs from its install medium. */
  readonly lacksBootLoader?: true;
  /** The image's schematic: '' if not from an Image Factory, absent if unknown. */
  readonly schematicId?: string;
  /** The board overlay in the image's schematic. */
  readonly overlay?: Overlay;
  readonly bootId?: string;
  readonly hostname?: string;
  /** The name of the machine's Kubernetes Node. */
  readonly nodeName?: string;
  /** The machine's hardware UUID. */
  readonly uuid?: string;
  /** The UUID of another machine that now has this address. */
  readonly answeredBy?: string;
  /** Why the machine is unreachable, although it answered with a certificate of the cluster's CA. */
  readonly certificateFault?: CertificateFault;
  /** The state of the SideroLink tunnel, if the machine is unreachable. */
  readonly link?: ObservedLink;
  /** The machine's discovery identity, which equals its affiliate ID. */
  readonly nodeId?: string;
  /** Discovery has shown the machine no other one. Asked only of a control-plane machine whose etcd has no leader. */
  readonly seesOnlyItself?: true;
  readonly services?: Readonly<Record<string, ServiceFact>>;
  /** The first few services that wait or have failed; absent if there are none. */
  readonly waitingServices?: readonly TalosReport[];
  /** The first few volumes that Talos could not set up; absent if there are none. */
  readonly failedVolumes?: readonly TalosReport[];
  /** The volumes could not be listed. */
  readonly volumesUnknown?: true;
  /** The etcd member's status. Absent on workers, or if etcd does not answer. */
  readonly etcd?: EtcdFacts;
  /** Readiness of each static pod, such as `kube-apiserver`. Available without a Node. */
  readonly staticPods?: Readonly<Record<string, boolean>>;
  /** The containers of the static pods. Talos refreshes them every 15 seconds. */
  readonly containers?: Readonly<Record<string, ContainerFact>>;
  /** The IDs of each static pod's containers that run now. Read only while components are being restarted. */
  readonly runningContainers?: Readonly<Record<string, readonly string[]>>;
  /** Digests of the pod specs that Talos offers to the kubelet. The running pods follow later. */
  readonly staticPodSpecs?: Readonly<Record<string, string>>;
  /** Digest of the kubelet's image, flags and configuration. */
  readonly kubeletSpec?: string;
  /** The Kubernetes API on this machine answers /readyz with ok; control planes only. */
  readonly kubernetesReady?: boolean;
  /** The components whose leader lease is not known to be held. */
  readonly leaderless?: readonly string[];
  /** Those of them whose lease was read, and has expired. */
  readonly expiredLeases?: readonly string[];
  /** The API server could not reach a ready worker, because its konnectivity server has no agent. */
  readonly lacksAgents?: true;
  readonly blockingWebhooks?: readonly BlockingWebhook[];
  /** The workers' pending requests for serving certificates, if Quorate approves those. */
  readonly servingRequests?: readonly ServingRequest[];
  /** Whether kube-root-ca.crt has the current CA in every namespace. Read only during a restore. */
  readonly rootCa?: 'current' | 'stale' | 'unknown';
  /** The file from which the API server can serve a chain for two CAs. Read only if the machine is to have one. */
  readonly servingChain?: ServingChainFact | 'missing';
  /** The machine has the discovery identity that a rotation is replacing. */
  readonly hasRetiringIdentity?: true;
  /** How many workers have a connected konnectivity agent, as this machine's API server reports it. */
  readonly konnectivityAgents?: number;
  /** How many agents are not the newest with direct routes; absent if none. */
  readonly outdatedAgents?: number;
  /** No agent has just gained or lost its connection. Read only while the agents await a restart. */
  readonly agentsSettled?: true;
  /** An agent's image cannot be pulled. Read only while the agents await a restart. */
  readonly agentLacksImage?: true;
  /** The workers' DaemonSet of agents does not exist. */
  readonly agentsMissing?: true;
  /** CoreDNS and flannel, as this machine's API server reports them. `coreDns` is absent if the cluster has none. */
  readonly networkAddons?: {
    readonly hasFlannel: boolean;
    readonly coreDns?: { readonly readyPods: number };
    /** The cluster has Talos's CoreDNS Deployment, but no node-local DaemonSet. */
    readonly lacksLocalDns?: true;
  };
  /** For operators only, if the machine is the platform's. */
  readonly network?: MachineNetwork;
  /** The Node names of the KubeSpan peers that are up. Only some machines are asked. */
  readonly peersUp?: readonly string[];
  /** The API server is not ready, and its log shows that it exited on a bad flag. */
  readonly apiServerRejectsFlags?: true;
  /** That error, without secrets and addresses. */
  readonly apiServerError?: string;
  /**
   * The latest times in this boot, by the machine's clock, at which the API server was killed for lack of memory. Like
   * `memoryRatio`, they are read only after a kill or in an outage.
   */
  readonly apiServerKills?: readonly string[];
  /** The share of the machine's memory that is in use. */
  readonly memoryRatio?: number;
  /** The Talos API is unreachable, but the API server answers, ready or not. */
  readonly kubernetesAnswers?: true;
  /** That API server also answers /readyz with ok. */
  readonly kubernetesServes?: true;
  /** The versions of the running static pods, and the kubelet's desired version. Available without a Node. */
  readonly kubernetesVersions?: ComponentVersions;
  /** Kubernetes says that the Node is Ready; absent when it does not register. */
  readonly nodeReady?: boolean;
  /** The Node takes no new pods. */
  readonly isCordoned?: true;
  /** Only of a worker. */
  readonly diskSpace?: DiskSpace;
  /** A call got no answer in time, although Quorate was ready for one. */
  readonly timedOut?: true;
  /** The probe gave the machine several times the ordinary time. */
  readonly hadLongDeadline?: true;
  /** An answer came that an ordinary probe would have missed. */
  readonly answeredLate?: true;
  /** Why the probe failed. For operators only; may contain addresses. */
  readonly error?: string;
}

export interface ServingChainFact {
  /** The names and addresses in Talos's own certificate for the API server. */
  readonly names: readonly string[];
  /** The chain begins with a certificate of the newest CA. */
  readonly isNewest: boolean;
}

/** A machine's network, as Talos reports it. */
export interface MachineNetwork {
  /** The addresses that KubeSpan routes to this machine from all others, without prefix lengths. */
  readonly addresses: readonly string[];
  /** The default gateways and the resolvers. */
  readonly dependsOn: readonly string[];
  /** The smallest MTU among the links that have a default route. */
  readonly mtu?: number;
}

/** What a machine reports about itself in maintenance mode. */
export interface MachineHardware {
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly disks: readonly { readonly path: string; readonly sizeBytes: number; readonly model: string }[];
}
