/** The backend of a machine's static pods and kubelet: real Kubernetes processes, or the simulated API. */
import type { NodeConfig, StaticPod } from '../../config/node-config';
import type { KubeObject } from '../../kubernetes/kube-object';
import type { SimulatedNode } from '../../kubernetes/node-objects';
import type { StopMode } from '../../../platform/supervised-process';

export type BackendChoice =
  | { readonly kind: 'real' }
  | { readonly kind: 'simulated'; readonly reason: string };

/** Objects by the name of their Manifest resource. */
export type Manifests = Readonly<Record<string, readonly KubeObject[]>>;

export interface Container {
  readonly exited: Promise<number>;
  isReady(): boolean;
  stop(how: StopMode): Promise<void>;
}

export interface ContainerRequest {
  readonly name: StaticPod;
  readonly config: NodeConfig;
  readonly output: (line: string) => void;
  readonly signal: AbortSignal;
}

export interface RunningKubelet {
  /** Publishes changed labels and static pods. */
  update(node: SimulatedNode): Promise<void>;
  /** Returns undefined while the cluster has no such Node. */
  readNode(): Promise<KubeObject | undefined>;
  stop(): Promise<void>;
}

export interface KubeBackend {
  readonly choice: BackendChoice;
  /** Flags that this backend adds to the controller manager and scheduler, and that their pod specs must show. */
  readonly controllerFlags?: Readonly<Record<string, string>>;
  /** A rejected promise counts as a container crash, with the message as its output. */
  startContainer(request: ContainerRequest): Promise<Container>;
  startKubelet(node: SimulatedNode): RunningKubelet;
  manifests(config: NodeConfig): Manifests;
  /** Reads a file that a pod has written, on a machine that runs real pods. Undefined if there is none. */
  readPodFile?(path: string): string | undefined;
}
