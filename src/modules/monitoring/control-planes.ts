/** Ports to the machines of control planes. What they return names addresses, which tenants must not see. */
import type { Scrape } from '../../domain/monitoring/derive-sample';

export interface ControlPlaneMachine {
  readonly hostname: string;
  readonly nodeName: string;
  readonly talosEndpoint: string;
  readonly kubernetesEndpoint: string;
  readonly talosVersion?: string | undefined;
  /** etcd's client port, once the member has reported it. */
  readonly clientPort?: number | undefined;
}

export interface ControlPlane {
  readonly clusterId: string;
  readonly tenantId: string;
  readonly managed: boolean;
  readonly secretsRevision: number;
  /** The configured ones, by hostname. */
  readonly machines: readonly ControlPlaneMachine[];
}

/** Reads across tenants, because managed machines belong to the platform. Callers check access to the clusters first. */
export abstract class ControlPlaneRepository {
  abstract find(clusterIds: readonly string[]): Promise<ControlPlane[]>;
}

export const SCRAPED_COMPONENTS = ['kube-apiserver', 'etcd'] as const;
export type ScrapedComponent = (typeof SCRAPED_COMPONENTS)[number];

export abstract class ControlPlaneScraper {
  /** Ends within seconds. An unreachable machine is a reading, not an error. */
  abstract scrape(plane: ControlPlane): Promise<Scrape>;
  /** A component's own metrics, in blocks of whole lines with one character per byte. */
  abstract openMetrics(
    plane: ControlPlane,
    machine: ControlPlaneMachine,
    component: ScrapedComponent,
    signal: AbortSignal,
  ): Promise<AsyncIterable<string>>;
}
