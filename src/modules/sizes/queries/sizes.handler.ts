import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { existingSize, SizeRepository, type SizeRow, type SizeUse } from '../size.repository';
import { CountSizeUses, GetSize, ListSizes } from './sizes.query';

@QueryHandler(ListSizes)
export class ListSizesHandler implements IQueryHandler<ListSizes> {
  constructor(private readonly sizes: SizeRepository) {}

  execute(): Promise<readonly SizeRow[]> {
    return this.sizes.list();
  }
}

@QueryHandler(CountSizeUses)
export class CountSizeUsesHandler implements IQueryHandler<CountSizeUses> {
  constructor(private readonly sizes: SizeRepository) {}

  execute(): Promise<readonly SizeUse[]> {
    return this.sizes.countUses();
  }
}

@QueryHandler(GetSize)
export class GetSizeHandler implements IQueryHandler<GetSize> {
  constructor(private readonly sizes: SizeRepository) {}

  async execute({ name }: GetSize): Promise<SizeRow> {
    return existingSize(
      (await this.sizes.list()).find((size) => size.name === name),
      name,
    );
  }
}
