/** The result of probing a machine's Talos API. Stored as `machines.facts`; only probes write it. */
import { z } from 'zod';
import type { DiskSpace } from './disk-space';
import { BlockingWebhook } from '../kubernetes/blocking-webhooks';
import { ComponentVersions } from '../kubernetes/components';
import { LeaseFact } from '../kubernetes/leader-leases';
import type { ObservedLink } from '../link/link-state';
import { ServingRequest } from '../metrics-server/serving-certificates';
import { Overlay } from '../schematic/schematic';
import { word, type Stored } from '../shared/stored';
import { MachineNetwork } from '../network/machine-network';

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

export const EtcdMemberFact = z.object({
  /** The etcd member ID: 16 hex digits, as talosctl prints it. */
  id: z.string(),
  /** etcd member name = Talos hostname; empty while the member has not started. */
  hostname: z.string(),
  isLearner: z.boolean(),
});
export type EtcdMemberFact = Stored<typeof EtcdMemberFact>;

export const EtcdFacts = z.object({
  memberId: z.string(),
  /** The etcd member list as this member reports it. */
  members: z.array(EtcdMemberFact),
  /** Member id of the leader; absent when this member knows none. */
  leaderId: z.string().optional(),
  isLearner: z.boolean(),
  /** etcd alarms such as NOSPACE or CORRUPT, or etcd's error messages. */
  alarms: z.array(z.string()),
  /** The size of the database file, which counts against the quota. */
  sizeBytes: z.number().optional(),
  /** The part of the file that defragmentation cannot free. */
  usedBytes: z.number().optional(),
  /** The port of the member's TLS client URL. */
  clientPort: z.number().optional(),
});
export type EtcdFacts = Stored<typeof EtcdFacts>;

export const ServiceFact = z.object({
  state: z.string(),
  healthy: z.union([z.boolean(), z.literal('unknown')]),
  /** When the service's health last changed, by the machine's clock. A new value indicates a restart. */
  since: z.string().optional(),
});
export type ServiceFact = Stored<typeof ServiceFact>;

/** A service or volume, with Talos's words about it. Both are untrusted text, and not every reader may see them. */
export const TalosReport = z.object({
  id: z.string(),
  message: z.string(),
});
export type TalosReport = Stored<typeof TalosReport>;

export const ContainerFact = z.object({
  /** The first 12 characters of the container ID. Absent until the container is created. */
  id: z.string().optional(),
  restarts: z.number(),
  /** Why the container is not running, such as `CrashLoopBackOff`. */
  waiting: z.string().optional(),
  /** The kubelet's delay before the next start. It doubles with each crash, and unlike `restarts` a reboot resets it. */
  backOffSeconds: z.number().optional(),
  /** When it last ended, if that was by SIGKILL. By the machine's clock, in ISO 8601. */
  killedAt: z.string().optional(),
});
export type ContainerFact = Stored<typeof ContainerFact>;

/** By Quorate's clock, the machine's certificate is `expired` or `early`. By the machine's, Quorate's is `refused`. */
export const CertificateFault = z.union([
  z.object({ is: z.enum(['expired', 'early']), at: z.string() }),
  z.object({ is: z.literal('refused') }),
]);
export type CertificateFault = Stored<typeof CertificateFault>;

export const ServingChainFact = z.object({
  /** The names and addresses in Talos's own certificate for the API server. */
  names: z.array(z.string()),
  /** The chain begins with a certificate of the newest CA. */
  isNewest: z.boolean(),
});
export type ServingChainFact = Stored<typeof ServingChainFact>;

export const MachineFacts = z.object({
  /**
   * configured: answered over mutual TLS with the cluster's own certificates.
   * maintenance: answered without authentication, waits for a config.
   * unreachable: did not answer. foreign: answered with a certificate of an unknown CA.
   */
  contact: z.enum(['configured', 'maintenance', 'unreachable', 'foreign']),
  stage: z.enum(MACHINE_STAGES).optional(),
  ready: z.boolean().optional(),
  unmetConditions: z.array(z.string()).optional(),
  /** The running Talos version, without `v`. */
  talosVersion: z.string().optional(),
  /** The lowest possible Talos version of a machine in maintenance mode that does not report its own. */
  minTalosVersion: z.string().optional(),
  /** Talos is installed on disk. Reported in maintenance mode only. */
  isInstalled: z.boolean().optional(),
  /** The system disk's boot partition has no filesystem, so the machine runs from its install medium. */
  lacksBootLoader: z.literal(true).optional(),
  /** The image's schematic: '' if not from an Image Factory, absent if unknown. */
  schematicId: z.string().optional(),
  /** The board overlay in the image's schematic. */
  overlay: Overlay.optional(),
  bootId: z.string().optional(),
  /** Only of a control-plane machine. */
  uptimeSeconds: z.number().optional(),
  /** The kubelet's certificate has expired, so Talos cannot refresh its pod statuses. Read only of an old machine. */
  podStatusesStale: z.boolean().optional(),
  hostname: z.string().optional(),
  /** The name of the machine's Kubernetes Node. */
  nodeName: z.string().optional(),
  /** The machine's hardware UUID. */
  uuid: z.string().optional(),
  /** The UUID of another machine that now has this address. */
  answeredBy: z.string().optional(),
  /** Why the machine is unreachable, although it answered with a certificate of the cluster's CA. */
  certificateFault: CertificateFault.optional(),
  /** The state of the SideroLink tunnel, if the machine is unreachable. */
  link: word<ObservedLink>().optional(),
  /** The machine's discovery identity, which equals its affiliate ID. */
  nodeId: z.string().optional(),
  /** Discovery has shown the machine no other one. Asked only of a control-plane machine whose etcd has no leader. */
  seesOnlyItself: z.literal(true).optional(),
  services: z.record(z.string(), ServiceFact).optional(),
  /** The first few services that wait or have failed; absent if there are none. */
  waitingServices: z.array(TalosReport).optional(),
  /** The first few volumes that Talos could not set up; absent if there are none. */
  failedVolumes: z.array(TalosReport).optional(),
  /** The volumes could not be listed. */
  volumesUnknown: z.literal(true).optional(),
  /** The etcd member's status. Absent on workers, or if etcd does not answer. */
  etcd: EtcdFacts.optional(),
  /** Readiness of each static pod, such as `kube-apiserver`. Available without a Node. */
  staticPods: z.record(z.string(), z.boolean()).optional(),
  /** The containers of the static pods. Talos refreshes them every 15 seconds. */
  containers: z.record(z.string(), ContainerFact).optional(),
  /** The IDs of each static pod's containers that run now. Read only during restarts, or if the statuses are stale. */
  runningContainers: z.record(z.string(), z.array(z.string())).optional(),
  /** Digests of the pod specs that Talos offers to the kubelet. The running pods follow later. */
  staticPodSpecs: z.record(z.string(), z.string()).optional(),
  /** Digest of the kubelet's image, flags and configuration. */
  kubeletSpec: z.string().optional(),
  /** The Kubernetes API on this machine answers /readyz with ok; control planes only. */
  kubernetesReady: z.boolean().optional(),
  /** The components whose leader lease is not known to be held. */
  leaderless: z.array(z.string()).optional(),
  /** Those of them whose lease was read, and has expired. */
  expiredLeases: z.array(z.string()).optional(),
  /** The leases that were read, held or expired, by component. */
  leases: z.record(z.string(), LeaseFact).optional(),
  /** The API server could not reach a ready worker, because its konnectivity server has no agent. */
  lacksAgents: z.literal(true).optional(),
  /** The konnectivity server is down because it was killed for lack of memory. */
  konnectivityKilled: z.literal(true).optional(),
  blockingWebhooks: z.array(BlockingWebhook).optional(),
  /** The workers' pending requests for serving certificates, if Quorate approves those. */
  servingRequests: z.array(ServingRequest).optional(),
  /** Whether kube-root-ca.crt has the current CA in every namespace. Read only during a restore. */
  rootCa: z.enum(['current', 'stale', 'unknown']).optional(),
  /** The file from which the API server can serve a chain for two CAs. Read only if the machine is to have one. */
  servingChain: z.union([ServingChainFact, z.literal('missing')]).optional(),
  /** The machine has the discovery identity that a rotation is replacing. */
  hasRetiringIdentity: z.literal(true).optional(),
  /** How many workers have a connected konnectivity agent, as this machine's API server reports it. */
  konnectivityAgents: z.number().optional(),
  /** How many agents are not the newest with direct routes; absent if none. */
  outdatedAgents: z.number().optional(),
  /** No agent has just gained or lost its connection. Read only while the agents await a restart. */
  agentsSettled: z.literal(true).optional(),
  /** An agent's image cannot be pulled. Read only while the agents await a restart. */
  agentLacksImage: z.literal(true).optional(),
  /** The workers' DaemonSet of agents does not exist. */
  agentsMissing: z.literal(true).optional(),
  /** CoreDNS and flannel, as this machine's API server reports them. `coreDns` is absent if the cluster has none. */
  networkAddons: z
    .object({
      hasFlannel: z.boolean(),
      coreDns: z.object({ readyPods: z.number() }).optional(),
      /** The cluster has Talos's CoreDNS Deployment, but no node-local DaemonSet. */
      lacksLocalDns: z.literal(true).optional(),
    })
    .optional(),
  /** For operators only, if the machine is the platform's. */
  network: MachineNetwork.optional(),
  /** The Node names of the KubeSpan peers that are up. Only some machines are asked. */
  peersUp: z.array(z.string()).optional(),
  /** The API server is not ready, and its log shows that it exited on a bad flag. */
  apiServerRejectsFlags: z.literal(true).optional(),
  /** That error, without secrets and addresses. */
  apiServerError: z.string().optional(),
  /**
   * The latest times in this boot, by the machine's clock, at which the API server was killed for lack of memory. Like
   * `memoryRatio`, they are read only after a kill or in an outage.
   */
  apiServerKills: z.array(z.string()).optional(),
  /** The share of the machine's memory that is in use. */
  memoryRatio: z.number().optional(),
  /** The Talos API is unreachable, but the API server answers, ready or not. */
  kubernetesAnswers: z.literal(true).optional(),
  /** That API server also answers /readyz with ok. */
  kubernetesServes: z.literal(true).optional(),
  /** The versions of the running static pods, and the kubelet's desired version. Available without a Node. */
  kubernetesVersions: ComponentVersions.optional(),
  /** Kubernetes says that the Node is Ready; absent when it does not register. */
  nodeReady: z.boolean().optional(),
  /** The Node takes no new pods. */
  isCordoned: z.literal(true).optional(),
  /** Only of a worker. */
  diskSpace: word<DiskSpace>().optional(),
  /** A call got no answer in time, although Quorate was ready for one. */
  timedOut: z.literal(true).optional(),
  /** The probe gave the machine several times the ordinary time. */
  hadLongDeadline: z.literal(true).optional(),
  /** An answer came that an ordinary probe would have missed. */
  answeredLate: z.literal(true).optional(),
  /** Why the probe failed. For operators only; may contain addresses. */
  error: z.string().optional(),
});
export type MachineFacts = Stored<typeof MachineFacts>;

/** What a machine reports about itself in maintenance mode. */
export interface MachineHardware {
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly disks: readonly { readonly path: string; readonly sizeBytes: number; readonly model: string }[];
}
