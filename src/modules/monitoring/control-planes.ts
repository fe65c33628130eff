/** Ports for reading control plane machines. Results contain IP addresses, which tenants must not see. */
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
  readonly hasAutoscaler?: boolean;
  readonly isRotating?: boolean;
  readonly secretsRevision: number;
  /** When the tenant claimed it from a standby pool. Earlier logs are not the tenant's. */
  readonly claimedAt?: Date | null;
  /** Its template sets `features.auditLog`. */
  readonly hasAuditLog?: boolean;
  /** The configured machines, sorted by hostname. */
  readonly machines: readonly ControlPlaneMachine[];
}

export const SERVERS = ['kube-apiserver', 'etcd'] as const;
export const SCRAPED_COMPONENTS = [...SERVERS, 'kube-controller-manager', 'kube-scheduler'] as const;
export type ScrapedComponent = (typeof SCRAPED_COMPONENTS)[number];

/** Only a managed control plane's scheduler and controller manager listen on the network. */
export const componentsOf = ({ managed }: Pick<ControlPlane, 'managed'>): readonly ScrapedComponent[] =>
  managed ? SCRAPED_COMPONENTS : SERVERS;

export abstract class ControlPlaneScraper {
  /**
   * Scrapes a control plane within seconds. An unreachable machine is reported in the result.
   * @throws WorkerLags if this process lagged too much to tell whether an API server is ready.
   */
  abstract scrape(plane: ControlPlane): Promise<Scrape>;
  /** Streams a component's own metrics in blocks of whole lines, one character per byte. */
  abstract openMetrics(
    plane: ControlPlane,
    machine: ControlPlaneMachine,
    component: ScrapedComponent,
    signal: AbortSignal,
  ): Promise<AsyncIterable<string>>;
}
