import { Injectable } from '@nestjs/common';
import { currentReach, withinReach } from '../../database/cluster-reach';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { coversName, patternOf } from '../../domain/access/cluster-patterns';
import { decideAccess } from '../../domain/access/decide-access';
import type { Principal } from '../../domain/access/principal';
import { ClusterRepository } from '../clusters/cluster.repository';
import type { TemplateSource } from './ports/template-compiler';
import { TemplateRunner } from './ports/template-runner';

const PREVIEW = { resource: 'template', verb: 'preview' } as const;
const LIST_BACKUPS = { resource: 'backup', verb: 'list' } as const;

/** Decides how much of a stored cluster a validation or a preview may show. */
@Injectable()
export class PreviewAccess {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly runner: TemplateRunner,
    private readonly clusters: ClusterRepository,
  ) {}

  /** Runs a check that writes nothing. The right `preview` adds the template's own cluster to the caller's reach. */
  async run<T>(
    caller: Principal,
    source: TemplateSource,
    check: (source: TemplateSource & { readonly isReduced: boolean }) => Promise<T>,
  ): Promise<T> {
    const reach = currentReach();
    const outside =
      caller.mayPreview === true && reach !== undefined && (await this.clusterOutside(caller, source));
    const pattern = typeof outside === 'string' ? patternOf(outside) : undefined;
    if (reach === undefined || pattern === undefined) {
      const lacks = (access: typeof PREVIEW | typeof LIST_BACKUPS): boolean =>
        decideAccess({ role: caller.role, ownTenant: true, access }) !== 'allowed';
      return check({ ...source, isReduced: lacks(PREVIEW), isOutsideRole: lacks(LIST_BACKUPS) });
    }
    const patterns = [...reach.patterns, pattern.name];
    const granted = [...(reach.granted ?? []), pattern];
    return withinReach({ ...reach, patterns, granted }, () =>
      check({ ...source, isReduced: true, isOutsideRole: true }),
    );
  }

  /** The name of the template's cluster, if the caller's role does not cover it. */
  private async clusterOutside(
    { tenantId, clusters = [] }: Principal,
    source: TemplateSource,
  ): Promise<string | undefined> {
    const { spec, draft } = await this.runner.run(tenantId, 'compile', { ...source, sizes: 'unknown' });
    const name = (spec ?? draft)?.name;
    if (name === undefined || coversName(clusters, name)) {
      return undefined;
    }
    return (await this.clusters.findOverview(this.work.reader(tenantId), { name })) === undefined
      ? name
      : undefined;
  }
}
