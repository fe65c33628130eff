import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { ClusterSpec } from '../../../domain/clusters/cluster-spec';
import type {
  ConversionTarget,
  MachineChoices,
  TargetClass,
} from '../../../domain/templates/convert/conversion-target';
import {
  similarSize,
  type Conversion,
  type ManagedOptions,
} from '../../../domain/templates/convert/convert-to-managed';
import { normalizeClassName } from '../../../domain/templates/read/read-machine-source';
import { listOffers } from '../../../domain/versions/offer-talos';
import { ClusterRepository } from '../../clusters/cluster.repository';
import { TemplateReferencesRepository } from '../template-references.repository';
import type { MachineClassRow } from '../../machines/machine.repository';
import { ListMachineClasses } from '../../machines/machines.query';
import { OfferedClassRepository } from '../../machines/offered-classes/offered-class.repository';
import { visibleOffers } from '../../machines/offered-classes/visible-offers';
import { VersionRules } from '../../releases/version-rules';
import { currentReach } from '../../../database/cluster-reach';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { namedMachines } from '../awaited-machines';
import type { TemplateSource } from '../ports/template-compiler';
import { TemplateRunner } from '../ports/template-runner';
import { usualClass } from '../usual-class';

const MOST_CLASSES = 10_000;

/** Rewrites a template for a managed control plane, and for the classes and releases that the tenant has. */
export class ConvertTemplate extends Query<Conversion> {
  constructor(
    readonly tenantId: string,
    readonly source: TemplateSource,
    readonly options: ManagedOptions,
    readonly choices: MachineChoices,
  ) {
    super();
  }
}

@QueryHandler(ConvertTemplate)
export class ConvertTemplateHandler implements IQueryHandler<ConvertTemplate> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly runner: TemplateRunner,
    private readonly clusters: ClusterRepository,
    private readonly references: TemplateReferencesRepository,
    private readonly offered: OfferedClassRepository,
    private readonly rules: VersionRules,
    private readonly queries: QueryBus,
  ) {}

  async execute({ tenantId, source, options, choices }: ConvertTemplate): Promise<Conversion> {
    const read = await this.runner.run(tenantId, 'compile', { ...source, sizes: 'unknown' });
    const spec = read.spec ?? read.draft;
    if (spec === undefined) {
      return { template: '', notes: [], violations: [...read.violations] };
    }
    const ids = namedMachines(spec).map(({ id }) => id);
    const { stored, seen } = await this.work.run(tenantId, async (tx) => ({
      stored: (await this.clusters.find(tx, spec.name))?.spec,
      seen: await this.references.seenMachines(tx, ids, undefined),
    }));
    const rules = await this.rules.contextFor({
      tenantId,
      managed: true,
      tier: options.size ?? sizeFor(spec),
    });
    const target = {
      ...choices,
      ...(await this.readClasses(tenantId, [spec, ...(stored ? [stored] : [])], choices)),
      machineIds: [...seen.keys()],
      talosReleases: listOffers(undefined, rules).map(({ version }) => version),
      existing: stored && {
        talosVersion: stored.talosVersion,
        workers: stored.workers.map(({ name, source: machines }) => ({ name, source: machines })),
      },
    };
    return this.runner.run(tenantId, 'convert', { ...source, ...options, target });
  }

  /** A cluster-scoped caller may look classes up but not list them, and sees no free machines. So it gets no default. */
  private async readClasses(
    tenantId: string,
    specs: readonly ClusterSpec[],
    { classes = {}, defaultClass }: MachineChoices,
  ): Promise<Pick<ConversionTarget, 'available' | 'usualClass'>> {
    if (currentReach() === undefined) {
      const page = { size: MOST_CLASSES, after: undefined };
      const { items } = await this.queries.execute(new ListMachineClasses(tenantId, page));
      return { available: items.map(targetClass), usualClass: usualClass(items) };
    }
    const used = specs
      .flatMap(({ workers }) => workers)
      .map(({ source }) => (source.kind === 'class' ? source.className : ''));
    const names = [...used, ...Object.values(classes), defaultClass ?? ''].map(normalizeClassName);
    const own = await this.work.run(tenantId, (tx) => this.references.knownClasses(tx, names));
    const offers = visibleOffers(await this.offered.offeredTo(tenantId));
    return {
      available: [
        ...offers.map(({ name, shape }): TargetClass => ({ name, kind: 'offered', shape })),
        ...[...own].map(([name, kind]) => ({ name, kind })),
      ],
    };
  }
}

const targetClass = ({ name, quota, selector, shape }: MachineClassRow): TargetClass => ({
  name,
  kind: quota !== undefined ? 'offered' : selector === null ? 'provider' : 'selector',
  shape: selector === null ? shape : undefined,
});

function sizeFor({ controlPlane: { source } }: ClusterSpec): string {
  if (source.kind === 'managed') {
    return source.size;
  }
  return similarSize(source.kind === 'class' ? Number(source.size) : source.machineIds.length);
}
