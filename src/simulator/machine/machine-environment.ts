import type { DiscoveryClients } from '../discovery/discovery-clients';
import type { EtcdEngine } from '../etcd/etcd-engine';
import type { NodeConfig } from '../config/node-config';
import type { BinaryResolver } from '../binaries/binary-resolver';
import type { PortChooser } from '../choose-ports';
import type { MemoryBudget } from '../control-plane/memory-budget';
import type { ImageFactory } from '../image-factory/image-factory';
import type { SitePartition } from '../site-partition';
import type { MachineFiles, MachineRecord } from './machine-record';
import type { Notifier } from './notifier';
import type { MachineEtcd, MachineKubernetes } from './services/machine-services';
import type { KernelLog } from './kernel-log';
import type { LeaderElections } from '../kubernetes/components/leader-election';
import type { Fault, ReleaseFault } from './faults';
import type { BootBlocker } from './lifecycle/boot-blocker';
import type { KubeBackend } from './backends/kube-backend';
import type { Apid } from './api/apid';

export interface MachineEnvironment {
  readonly files: MachineFiles;
  readonly engine: EtcdEngine;
  readonly discovery: DiscoveryClients;
  readonly imageFactory: ImageFactory;
  readonly notifier: Notifier;
  readonly partition: SitePartition | undefined;
  /** `host` is the address at which other programs reach the machines. */
  readonly published: { readonly host: string };
  /** Several machines may join by SideroLink. */
  readonly sharesLink: boolean;
  /** How long one stage of a boot takes. 0: no waiting. */
  readonly latencyMs: number;
  /** How long the kubelet takes to notice a changed static pod, Talos to read pod statuses, and a leader to be elected. */
  readonly podSyncMs: number;
  /** How long the kubelet keeps serving pod statuses to Talos when no API server can authorize the request. */
  readonly kubeletAuthCacheMs: number;
  /** How long Talos takes to promote a new etcd learner. */
  readonly promotionDelayMs: number;
  /** The backend of new clusters. `auto` is real where binaries can be found. */
  readonly kubernetes: 'auto' | 'simulated';
  /** Overrides the choice of backend, for a machine that has a host of its own. */
  readonly backendFor?: ((machine: Machine) => KubeBackend) | undefined;
  readonly binaries: BinaryResolver;
  readonly memory: MemoryBudget;
  /** A real API server is killed when it outgrows its machine. */
  readonly oomKills: boolean;
  /** The broken Talos releases, by their versions without `v`. */
  readonly brokenReleases: ReadonlyMap<string, ReleaseFault>;
  readonly elections: LeaderElections;
  readonly ports: PortChooser;
  /** Shows a warning to the user who runs the installation. Repeats are dropped. */
  warn(text: string): void;
  /** Lists the other running control planes of the same cluster. */
  controlPlanes(config: NodeConfig, self: Machine): Machine[];
  /** Lists those with another discovery identity, which the machine reaches through the cluster's endpoint. */
  undiscoveredControlPlanes(config: NodeConfig, self: Machine): Machine[];
  /** Lists the other machines that the discovery service names. */
  peers(config: NodeConfig, self: Machine): Machine[];
  log(machine: string, text: string): void;
}

/** The notification topic shared by a cluster's machines. */
export function clusterTopic(config: NodeConfig): string {
  return config.clusterId === '' ? config.endpoint.href : config.clusterId;
}

export type Stage =
  | 'booting'
  | 'installing'
  | 'maintenance'
  | 'running'
  | 'rebooting'
  | 'shutting down'
  | 'resetting'
  | 'upgrading';

/** A machine as its own services and its peers use it. `SimulatedMachine` documents the members. */
export interface Machine {
  readonly apid: Pick<Apid, 'certificateOf'>;
  readonly world: MachineEnvironment;
  readonly record: MachineRecord;
  stage: Stage;
  readonly fault: Fault;
  readonly bootId: string;
  readonly kernelLog: KernelLog;
  config: NodeConfig | undefined;
  readonly etcd: MachineEtcd | undefined;
  readonly kube: MachineKubernetes | undefined;
  readonly link: { readonly addresses: ReadonlySet<string>; route(service: URL): Promise<URL> } | undefined;
  readonly bootBlocker: BootBlocker | undefined;
  readonly isSandboxed: boolean;
  readonly images: Set<string>;
  readonly leaving: boolean;
  readonly alive: AbortSignal;
  readonly talosVersion: string;
  readonly talosMinor: number;
  readonly schematicId: string;
  readonly hostname: string;
  readonly isCutOff: boolean;
  readonly isReachableByPeers: boolean;
  controlPlanes(): Machine[];
  apiHosts(): Machine[];
  leave(stage: Stage, beforeDown: () => Promise<void>, afterDown: () => Promise<void> | void): void;
  reboot(): void;
  powerOnAgain(): Promise<void>;
  install(config: NodeConfig): void;
  wantsReboot(next: NodeConfig): boolean;
  reconfigure(next: NodeConfig): Promise<void>;
  changeKubernetes(change: (kube: MachineKubernetes, signal: AbortSignal) => Promise<void>): void;
  etcdLost(): void;
  etcdFound(): void;
  save(): void;
  log(text: string): void;
}
