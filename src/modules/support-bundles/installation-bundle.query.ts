import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { RequestContext } from '../../platform/http/request-context';
import { CountFleet, ListFleetAgents, ListFleetClusters } from '../fleet/fleet.query';
import {
  getFleet,
  listFleetAgents,
  listFleetClusters,
  presentFleet,
  presentFleetAgent,
  presentFleetCluster,
} from '../fleet/fleet.schemas';
import { ReadFreeze } from '../freeze/freeze.query';
import { getFreeze, presentFreeze } from '../freeze/freeze.schemas';
import { DescribeInstallation } from '../installation/installation.query';
import { getInstallation, presentInstallation } from '../installation/installation.schemas';
import { ListJobs } from '../installation/jobs.query';
import { listJobs } from '../installation/jobs.schemas';
import { ListProviders } from '../providers/list-providers.query';
import { listProviders, presentProvider } from '../providers/providers.schemas';
import { ListBreakers } from '../remediation/breaker.query';
import { listBreakers, presentBreakers } from '../remediation/breaker.schemas';
import type { SupportBundle } from './support-bundles.schemas';
import * as fields from './view-fields';
import { FIRST_PAGE, listed, writeBundle, type Section } from './write-bundle';

export class GetInstallationBundle extends Query<SupportBundle> {
  constructor(readonly context: RequestContext) {
    super();
  }
}

@QueryHandler(GetInstallationBundle)
export class GetInstallationBundleHandler implements IQueryHandler<GetInstallationBundle> {
  constructor(private readonly queries: QueryBus) {}

  execute({ context }: GetInstallationBundle): Promise<SupportBundle> {
    return writeBundle('installation', context, {
      ...this.serverSections(context),
      ...this.fleetSections(context),
    });
  }

  private serverSections({ principal }: RequestContext): Record<string, Section> {
    const { queries } = this;
    return {
      installation: {
        route: getInstallation,
        fields: fields.INSTALLATION,
        read: async () => ({ value: presentInstallation(await queries.execute(new DescribeInstallation())) }),
      },
      freeze: {
        route: getFreeze,
        fields: fields.FREEZE,
        read: async () => ({ value: presentFreeze(await queries.execute(new ReadFreeze()), principal) }),
      },
      jobs: {
        route: listJobs,
        fields: fields.JOBS,
        read: async () => ({ value: await queries.execute(new ListJobs()) }),
      },
    };
  }

  private fleetSections({ tenant }: RequestContext): Record<string, Section> {
    const { queries } = this;
    const needingAttention = new ListFleetClusters(FIRST_PAGE, {
      order: 'waitsSince',
      needsAttention: 'true',
    });
    return {
      fleet: {
        route: getFleet,
        fields: fields.FLEET,
        read: async () => ({ value: presentFleet(await queries.execute(new CountFleet())) }),
      },
      clustersNeedingAttention: {
        route: listFleetClusters,
        fields: fields.FLEET_CLUSTER,
        read: async () => listed(await queries.execute(needingAttention), presentFleetCluster),
      },
      providers: {
        route: listProviders,
        fields: fields.PROVIDER,
        read: async () =>
          listed(await queries.execute(new ListProviders(tenant.id, FIRST_PAGE)), presentProvider),
      },
      agents: {
        route: listFleetAgents,
        fields: fields.AGENT,
        read: async () => listed(await queries.execute(new ListFleetAgents(FIRST_PAGE)), presentFleetAgent),
      },
      circuitBreakers: {
        route: listBreakers,
        fields: fields.BREAKERS,
        read: async () => ({ value: presentBreakers(await queries.execute(new ListBreakers(undefined))) }),
      },
    };
  }
}
