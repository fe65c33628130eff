import { Query } from '@nestjs/cqrs';
import type { SizeRow, SizeUse } from '../size.repository';

export class ListSizes extends Query<readonly SizeRow[]> {}

export class CountSizeUses extends Query<readonly SizeUse[]> {}

export class GetSize extends Query<SizeRow> {
  constructor(readonly name: string) {
    super();
  }
}
