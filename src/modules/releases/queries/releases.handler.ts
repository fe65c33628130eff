import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { optionalTimeOf } from '../../../platform/http/names';
import type { ResponseOf } from '../../../platform/http/route';
import { ReleaseCatalogRepository } from '../release-catalog.repository';
import { presentRelease, type listReleases } from '../releases.schemas';
import { VersionRules } from '../version-rules';
import { ListReleases } from './releases.query';

@QueryHandler(ListReleases)
export class ListReleasesHandler implements IQueryHandler<ListReleases> {
  constructor(
    private readonly rules: VersionRules,
    private readonly repository: ReleaseCatalogRepository,
  ) {}

  async execute(): Promise<ResponseOf<typeof listReleases>> {
    const catalogue = await this.rules.catalogue();
    const newestFirst = [...catalogue.releases].reverse();
    return {
      items: newestFirst.map((release) => presentRelease(catalogue, release)),
      refreshedAt: optionalTimeOf((await this.repository.refreshedAt()) ?? null),
    };
  }
}
