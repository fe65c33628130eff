import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { OfferedClassRepository, type OfferedClassRow } from './offered-class.repository';

export class ListOfferedClasses extends Query<readonly OfferedClassRow[]> {}

@QueryHandler(ListOfferedClasses)
export class ListOfferedClassesHandler implements IQueryHandler<ListOfferedClasses> {
  constructor(private readonly classes: OfferedClassRepository) {}

  execute(): Promise<readonly OfferedClassRow[]> {
    return this.classes.list();
  }
}
