import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import {
  addUpPlaced,
  addUpResource,
  resourceOf,
  type ResourceTotal,
} from '../../domain/capacity/add-up-resources';
import {
  RESOURCE_KINDS,
  type DomainCapacity,
  type ResourceKind,
} from '../../domain/capacity/capacity-report';
import { findClosed } from '../../domain/capacity/closed-domains';
import { countFleetRoom } from '../../domain/capacity/count-room';
import { evaluateCapacity, usableDomains, type ProviderLoad } from '../../domain/capacity/evaluate-capacity';
import { offeredTiers, type SizeTier } from '../../domain/sizes/size-tiers';
import { SizeRepository } from '../sizes/size.repository';
import { CapacityRepository } from './capacity.repository';
import type { FleetCapacity, ProviderCapacity } from './capacity.schemas';

export class GetCapacity extends Query<FleetCapacity> {}

@QueryHandler(GetCapacity)
export class GetCapacityHandler implements IQueryHandler<GetCapacity> {
  constructor(
    private readonly capacity: CapacityRepository,
    private readonly sizes: SizeRepository,
  ) {}

  async execute(): Promise<FleetCapacity> {
    const providers = await this.capacity.providers();
    const sizes = offeredTiers(await this.sizes.list());
    const now = new Date();
    const open = providers.filter(({ hasAlias }) => hasAlias);
    const reports = open.map((provider) => usableDomains(provider, now)).filter((one) => one !== undefined);
    return {
      sizes: sizes.map((size) => ({ name: size.name, fits: countFleetRoom(reports, size) })),
      unreported: open.filter((one) => usableDomains(one, now) === undefined).map(({ name }) => name),
      ...addUpAll(providers.flatMap((provider) => usableDomains(provider, now) ?? [])),
      providers: providers.map((provider) => describeProvider(provider, providers, sizes, now)),
    };
  }
}

type Totals = Record<ResourceKind, ResourceTotal | null>;

const totalsBy = (totalOf: (kind: ResourceKind) => ResourceTotal | null): Totals => ({
  memory: totalOf('memory'),
  cpus: totalOf('cpus'),
  storage: totalOf('storage'),
  addresses: totalOf('addresses'),
});

const addUpAll = (domains: readonly DomainCapacity[]): Totals =>
  totalsBy((kind) => addUpResource(domains, kind));

const resourceIds = (domains: readonly DomainCapacity[] = []): string[] =>
  domains.flatMap((domain) => RESOURCE_KINDS.flatMap((kind) => domain[kind]?.id ?? []));

function describeProvider(
  provider: ProviderLoad,
  all: readonly ProviderLoad[],
  sizes: readonly SizeTier[],
  now: Date,
): ProviderCapacity {
  const { room, warnings, notes } = evaluateCapacity(provider, all, sizes, now);
  const domains = usableDomains(provider, now) ?? [];
  const ids = new Set(resourceIds(domains));
  const names = new Set([
    ...[...domains, ...provider.closed].map(({ name }) => name),
    ...provider.placed.map(({ domain }) => domain),
  ]);
  return {
    name: provider.name,
    reportedAt: provider.report?.reportedAt ?? null,
    ...addUpAll(domains),
    placed: addUpPlaced(provider.placed),
    sharesWith: all
      .filter(
        (other) => other !== provider && resourceIds(usableDomains(other, now)).some((id) => ids.has(id)),
      )
      .map(({ name }) => name),
    room: [...room],
    failureDomains: [...names].sort().map((name) => {
      const reported = domains.find((domain) => domain.name === name);
      const closed = findClosed(provider, name);
      return {
        name: name === '' ? null : name,
        problem: reported?.problem ?? null,
        onlyClosed: reported?.isOnlyClosed === true,
        closure: closed === undefined ? null : { by: closed.by, reason: closed.reason, at: closed.at },
        ...totalsBy((kind) => (reported === undefined ? null : resourceOf(reported, kind))),
        placed: addUpPlaced(provider.placed.filter(({ domain }) => domain === name)),
      };
    }),
    warnings: [...warnings],
    notes: [...notes],
  };
}
