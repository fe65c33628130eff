import { Query } from '@nestjs/cqrs';
import type { OfferedClassRow } from '../offered-class.repository';

export class ListOfferedClasses extends Query<readonly OfferedClassRow[]> {}
