/** Finds a cluster as its caller may see it, and limits live reads from its machines. */
import { Injectable } from '@nestjs/common';
import { DomainError } from '../../domain/shared/errors';
import type { RequestContext } from '../../platform/http/request-context';
import { KeyedSemaphore } from '../../platform/keyed-semaphore';
import { existing } from '../clusters/existing-cluster';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { drillMode } from '../../platform/drill-mode';
import { ControlPlaneRepository } from './control-plane.repository';
import type { ControlPlane } from './control-planes';
import { MetricsRepository, type MonitoredCluster } from './metrics.repository';

/** The limit per API process: enough for two Prometheus servers that scrape five machines at once. */
const LIVE_READS_PER_CLUSTER = 24;

@Injectable()
export class ControlPlaneAccess {
  private readonly reads = new KeyedSemaphore(LIVE_READS_PER_CLUSTER);

  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly metrics: MetricsRepository,
    private readonly planes: ControlPlaneRepository,
  ) {}

  /** Platform operators see only managed control planes. @throws CLUSTER_NOT_FOUND */
  async cluster({ tenant, principal }: RequestContext, name: string): Promise<MonitoredCluster> {
    const found = await this.work.run(tenant.id, (tx) => this.metrics.findCluster(tx, name));
    return existing(principal.isPlatform && found?.managed !== true ? undefined : found, name);
  }

  /**
   * @param hostname limits the control plane to that machine.
   * @throws CLUSTER_NOT_FOUND | CLUSTER_MACHINE_NOT_FOUND
   */
  async controlPlane(
    caller: RequestContext,
    name: string,
    hostname: string | undefined,
  ): Promise<ControlPlane> {
    const [found] = await this.planes.find([(await this.cluster(caller, name)).id]);
    const plane = existing(found, name);
    const machines = plane.machines.filter(
      (machine) => hostname === undefined || machine.hostname === hostname,
    );
    if (hostname !== undefined && machines.length === 0) {
      throw new DomainError(
        'not-found',
        'CLUSTER_MACHINE_NOT_FOUND',
        `there is no control-plane machine ${hostname}`,
      );
    }
    return { ...plane, machines };
  }

  /** Starts a live read, and returns the function that ends it. Throws RATE_LIMITED or RECOVERY_DRILL. */
  beginLiveRead({ clusterId }: ControlPlane): () => void {
    // The readers would report the dialer's refusal as an unreachable machine.
    drillMode.refuse('contact a machine');
    const end = this.reads.take(clusterId);
    if (end === undefined) {
      throw new DomainError(
        'limited',
        'RATE_LIMITED',
        `the cluster has ${LIVE_READS_PER_CLUSTER} open requests for metrics, logs or checks`,
        { retryAfterMs: 1000 },
      );
    }
    return end;
  }
}
