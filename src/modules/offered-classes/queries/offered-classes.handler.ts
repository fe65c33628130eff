import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { OfferedClassRepository, type OfferedClassRow } from '../offered-class.repository';
import { ListOfferedClasses } from './offered-classes.query';

@QueryHandler(ListOfferedClasses)
export class ListOfferedClassesHandler implements IQueryHandler<ListOfferedClasses> {
  constructor(private readonly classes: OfferedClassRepository) {}

  execute(): Promise<readonly OfferedClassRow[]> {
    return this.classes.list();
  }
}
