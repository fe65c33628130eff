import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { StoredTier } from '../../domain/sizes/size-tiers';
import { existingSize, SizeRepository, type SizeUse } from './size.repository';

export class ListSizes extends Query<readonly StoredTier[]> {}

@QueryHandler(ListSizes)
export class ListSizesHandler implements IQueryHandler<ListSizes> {
  constructor(private readonly sizes: SizeRepository) {}

  execute(): Promise<readonly StoredTier[]> {
    return this.sizes.list();
  }
}

export class CountSizeUses extends Query<readonly SizeUse[]> {}

@QueryHandler(CountSizeUses)
export class CountSizeUsesHandler implements IQueryHandler<CountSizeUses> {
  constructor(private readonly sizes: SizeRepository) {}

  execute(): Promise<readonly SizeUse[]> {
    return this.sizes.countUses();
  }
}

export class GetSize extends Query<StoredTier> {
  constructor(readonly name: string) {
    super();
  }
}

@QueryHandler(GetSize)
export class GetSizeHandler implements IQueryHandler<GetSize> {
  constructor(private readonly sizes: SizeRepository) {}

  async execute({ name }: GetSize): Promise<StoredTier> {
    return existingSize(
      (await this.sizes.list()).find((size) => size.name === name),
      name,
    );
  }
}
