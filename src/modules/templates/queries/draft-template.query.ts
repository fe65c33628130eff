import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { DomainError } from '../../../domain/shared/errors';
import { starterTemplate } from '../../../domain/templates/starter-template';
import { chooseStarterVersions } from '../../../domain/version/choose-starter-versions';
import { ClusterRepository } from '../../clusters/cluster.repository';
import { ListMachineClasses } from '../../machines/machines.query';
import { VersionRules } from '../../releases/version-rules';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { ClassAdmission } from '../class-admission';
import type { ClusterOrder } from '../create-cluster.schemas';
import { ManagedCatalogue } from '../managed-catalogue.repository';
import type { TemplateSource } from '../ports/template-compiler';
import { usualClass } from '../usual-class';

const DEFAULT_PROVIDER = 'default';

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
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly catalogue: ManagedCatalogue,
    private readonly rules: VersionRules,
    private readonly classes: ClassAdmission,
    private readonly queries: QueryBus,
  ) {}

  async execute({ tenantId, order }: DraftTemplate): Promise<TemplateSource> {
    const { name, size, workers } = order;
    if ((await this.work.run(tenantId, (tx) => this.clusters.find(tx, name))) !== undefined) {
      throw new DomainError('already-exists', 'CLUSTER_NAME_TAKEN', `cluster ${name} already exists`);
    }
    const aliases = await this.catalogue.aliases();
    const provider = aliases.includes(DEFAULT_PROVIDER) ? DEFAULT_PROVIDER : (aliases[0] ?? DEFAULT_PROVIDER);
    const versions = chooseStarterVersions(
      order,
      await this.rules.contextFor({ tenantId, tier: size, managed: true }),
    );
    const machineClass = order.machineClass ?? (workers > 0 ? await this.defaultClass(tenantId) : undefined);
    const pool = machineClass === undefined ? undefined : { name: 'workers', machineClass, size: workers };
    return {
      template: starterTemplate({ name, size, provider, pool, ...versions }),
      files: {},
      fileName: `template of ${name}`,
    };
  }

  private async defaultClass(tenantId: string): Promise<string> {
    const { items } = await this.queries.execute(
      new ListMachineClasses(tenantId, { size: 20, after: undefined }),
    );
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
