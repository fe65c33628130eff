import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { DomainError } from '../../../domain/shared/errors';
import { starterTemplate, type Starter } from '../../../domain/templates/starter-template';
import { chooseStarterVersions } from '../../../domain/versions/choose-starter-versions';
import { ClusterRepository } from '../../clusters/cluster.repository';
import { ListMachineClasses } from '../../machines/machines.query';
import { VersionRules } from '../../releases/version-rules';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { Config } from '../../../platform/config/config';
import { ClassAdmission } from '../class-admission';
import type { ClusterOrder } from '../create-cluster.schemas';
import { ManagedCatalogue } from '../managed-catalogue.repository';
import type { TemplateSource } from '../ports/template-compiler';
import { usualClass } from '../usual-class';
import { minorOf } from '../../../domain/versions/parse-version';

const DEFAULT_PROVIDER = 'default';
const RECOMMENDED_WORKERS = 2;

type Versions = Pick<Starter, 'talosVersion' | 'kubernetesVersion'>;

/** Writes the template of a new cluster, with this installation's defaults. Throws CLUSTER_NAME_TAKEN. */
export class DraftTemplate extends Query<TemplateSource> {
  constructor(
    readonly tenantId: string,
    readonly order: ClusterOrder,
  ) {
    super();
  }
}

@QueryHandler(DraftTemplate)
export class DraftTemplateHandler implements IQueryHandler<DraftTemplate> {
  constructor(
    private readonly config: Config,
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly catalogue: ManagedCatalogue,
    private readonly rules: VersionRules,
    private readonly classes: ClassAdmission,
    private readonly queries: QueryBus,
  ) {}

  async execute({ tenantId, order }: DraftTemplate): Promise<TemplateSource> {
    const { name, size, labels, ttlSeconds } = order;
    if ((await this.work.run(tenantId, (tx) => this.clusters.find(tx, name))) !== undefined) {
      throw new DomainError('already-exists', 'CLUSTER_NAME_TAKEN', `cluster ${name} already exists`);
    }
    const aliases = await this.catalogue.aliases();
    const provider = aliases.includes(DEFAULT_PROVIDER) ? DEFAULT_PROVIDER : (aliases[0] ?? DEFAULT_PROVIDER);
    const versions = chooseStarterVersions(
      order,
      await this.rules.contextFor({ tenantId, tier: size, managed: true }),
    );
    const workers = order.workers ?? (order.recommended ? await this.recommendedWorkers(tenantId, order) : 0);
    const machineClass = order.machineClass ?? (workers > 0 ? await this.defaultClass(tenantId) : undefined);
    const pool = machineClass === undefined ? undefined : { name: 'workers', machineClass, size: workers };
    const metricsServer = order.recommended && this.config.values.METRICS_SERVER_NOTICE === undefined;
    const named = followUnlessGiven(order, versions);
    return {
      template: starterTemplate({ name, size, provider, pool, labels, ttlSeconds, metricsServer, ...named }),
      files: {},
      fileName: `template of ${name}`,
    };
  }

  /** Only an offered class gets workers that nobody has asked for. */
  private async recommendedWorkers(tenantId: string, { machineClass }: ClusterOrder): Promise<number> {
    const items = await this.listClasses(tenantId);
    const chosen = machineClass ?? usualClass(items);
    const quota = items.find(({ name }) => name === chosen)?.quota;
    return quota ? Math.max(0, Math.min(RECOMMENDED_WORKERS, quota.limit - quota.used)) : 0;
  }

  private async listClasses(tenantId: string) {
    const query = new ListMachineClasses(tenantId, { size: 20, after: undefined });
    return (await this.queries.execute(query)).items;
  }

  private async defaultClass(tenantId: string): Promise<string> {
    const items = await this.listClasses(tenantId);
    const chosen = usualClass(items);
    if (chosen === undefined) {
      const help =
        items.length > 0
          ? `Choose one with --class: ${items.map(({ name }) => name).join(', ')}.`
          : `Create the cluster without workers, or ${this.classes.howToGetClass()}.`;
      throw new DomainError(
        'not-found',
        'MACHINE_CLASS_NOT_FOUND',
        'there is no default machine class for workers',
        { help },
      );
    }
    return chosen;
  }
}

/** A template that names only a minor version follows its patch releases. */
function followUnlessGiven(order: ClusterOrder, versions: Versions): Versions {
  const follow = (part: keyof Versions): string =>
    order[part] === undefined ? minorOf(versions[part]) : versions[part];
  return { talosVersion: follow('talosVersion'), kubernetesVersion: follow('kubernetesVersion') };
}
