import type { RunningEtcdMember } from '../../etcd/etcd-engine';
import type { KubeBackend, Manifests } from '../backends/kube-backend';
import type { StaticPodSpec } from '../resources/static-pod-specs';
import type { BootLifetimes } from './boot-lifetimes';
import type { PodContainer, StaticPodState } from './static-pod';

export type EtcdState = 'Waiting' | 'Preparing' | 'Running' | 'Finished' | 'Failed';

export interface NodeState {
  readonly ready: boolean;
  readonly unschedulable: boolean;
  readonly labels: Record<string, string>;
  readonly annotations: Record<string, string>;
}

export interface MachineEtcd {
  readonly state: EtcdState;
  readonly member: RunningEtcdMember | undefined;
  bootstrap(): void;
  upload(parts: AsyncIterable<{ readonly bytes: Buffer }>): Promise<void>;
  recover(skipHashCheck: boolean): Promise<void>;
  requireMember(): RunningEtcdMember;
  leave(): Promise<void>;
}

export interface MachineKubernetes {
  readonly backend: KubeBackend | undefined;
  readonly wantedPods: readonly StaticPodSpec[];
  readonly kubeletHealthy: boolean | 'unknown';
  readonly kubeletSince: Date;
  readonly isApiServerReady: boolean;
  readonly lifetimes: Pick<BootLifetimes, 'uptimeMs' | 'certificateLeftMs'>;
  staticPods(): StaticPodState[];
  containers(): PodContainer[];
  manifests(): Manifests;
  pull(image: string): Promise<void>;
  restartKubelet(signal: AbortSignal): Promise<void>;
  stopContainer(name: string): Promise<void>;
  stopApi(): Promise<void>;
  nodeState(): Promise<NodeState | undefined>;
}
