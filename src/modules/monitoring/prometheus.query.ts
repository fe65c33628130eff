import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { TenantRef } from '../../domain/access/principal';
import { DomainError } from '../../domain/shared/errors';
import { Config } from '../../platform/config/config';
import { API_PREFIX, type Call } from '../../platform/http/route';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { ControlPlaneAccess } from './control-plane-access';
import { ControlPlaneRepository } from './control-plane.repository';
import { componentsOf, ControlPlaneScraper, SERVERS, type ControlPlane } from './control-planes';
import { currentSample, FleetMetricsRepository, MetricsRepository } from './metrics.repository';
import { summaryText, verdictText, withoutAddressSeries } from './prometheus/exposition';
import { scrapeCluster, type PrometheusTarget } from './prometheus/prometheus.schemas';
import { NOT_PROBED } from '../../domain/planner/model/verdict';

export class ListPrometheusTargets extends Query<PrometheusTarget[]> {
  constructor(
    /** `fleet` stands for the managed control planes of all tenants. */
    readonly scope: TenantRef | 'fleet',
    readonly detail: 'summary' | 'full' | 'all',
  ) {
    super();
  }
}

@QueryHandler(ListPrometheusTargets)
export class ListPrometheusTargetsHandler implements IQueryHandler<ListPrometheusTargets> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly metrics: MetricsRepository,
    private readonly fleet: FleetMetricsRepository,
    private readonly planes: ControlPlaneRepository,
    private readonly config: Config,
  ) {}

  async execute({ scope, detail }: ListPrometheusTargets): Promise<PrometheusTarget[]> {
    const clusters =
      scope === 'fleet'
        ? await this.fleet.listNames()
        : (await this.work.run(scope.id, (tx) => this.metrics.listClusters(tx))).map((one) => ({
            ...one,
            tenant: scope.name,
          }));
    const hostnames = await this.planes.hostnames(detail === 'summary' ? [] : clusters.map(({ id }) => id));
    const { host, protocol } = new URL(this.config.values.PUBLIC_URL);
    const scheme = protocol.slice(0, -1);
    return clusters.flatMap(({ id, tenant, name: cluster, managed }) => {
      const path = `/${API_PREFIX}/tenants/${tenant}/clusters/${cluster}/prometheus`;
      // `component` would collide with a label of the API server's own metrics.
      const targetOf = (instance: string, component: string, params?: object): PrometheusTarget => ({
        targets: [host],
        labels: {
          __scheme__: scheme,
          __metrics_path__: path,
          tenant,
          cluster,
          instance,
          quorate_component: component,
          ...params,
        },
      });
      const scraped = detail === 'all' ? componentsOf({ managed }) : SERVERS;
      const components = (hostnames.get(id) ?? []).flatMap((hostname) =>
        scraped.map((component) =>
          targetOf(hostname, component, { __param_component: component, __param_machine: hostname }),
        ),
      );
      return [targetOf(cluster, 'summary'), ...components];
    });
  }
}

export class ScrapeCluster extends Query<Iterable<Buffer> | AsyncIterable<Buffer>> {
  constructor(
    readonly call: Call<typeof scrapeCluster>,
    /** Must abort when the response ends, to free the scrape's resources. */
    readonly ended: AbortSignal,
  ) {
    super();
  }
}

@QueryHandler(ScrapeCluster)
export class ScrapeClusterHandler implements IQueryHandler<ScrapeCluster> {
  constructor(
    private readonly access: ControlPlaneAccess,
    private readonly scraper: ControlPlaneScraper,
    private readonly config: Config,
  ) {}

  async execute({ call, ended }: ScrapeCluster): Promise<Iterable<Buffer> | AsyncIterable<Buffer>> {
    const { component, machine: hostname } = call.query;
    if (component === undefined) {
      const cluster = await this.access.cluster(call, call.params.cluster);
      const sample = currentSample(
        cluster,
        Date.now(),
        this.config.values.MONITORING_INTERVAL_SECONDS * 1000,
      );
      return [Buffer.from(summaryText(sample) + verdictText(cluster.verdict ?? NOT_PROBED))];
    }
    const plane = await this.access.controlPlane(call, call.params.cluster, hostname);
    const [machine] = plane.machines;
    const unavailable = (cause?: unknown): never => {
      throw new DomainError(
        'unavailable',
        'COMPONENT_UNAVAILABLE',
        `cannot scrape ${component} on ${hostname ?? ''}`,
        { cause },
      );
    };
    if (machine === undefined || !componentsOf(plane).includes(component) || ended.aborted) {
      return unavailable();
    }
    ended.addEventListener('abort', this.access.beginLiveRead(plane));
    const blocks = await this.scraper.openMetrics(plane, machine, component, ended).catch(unavailable);
    return encode(blocks, plane, unavailable);
  }
}

async function* encode(
  blocks: AsyncIterable<string>,
  { managed }: ControlPlane,
  fail: (cause: unknown) => never,
): AsyncGenerator<Buffer> {
  try {
    for await (const block of blocks) {
      yield Buffer.from(managed ? withoutAddressSeries(block) : block, 'latin1');
    }
  } catch (error) {
    fail(error);
  }
}
