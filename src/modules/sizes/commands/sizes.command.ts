import { Command } from '@nestjs/cqrs';
import type { SizeTier } from '../../../domain/tiers/size-tiers';
import type { Invocation } from '../../tenancy/invocation';
import type { SizeRow } from '../size.repository';

export class PutSize extends Command<SizeRow> {
  constructor(
    readonly invocation: Invocation,
    readonly size: SizeTier,
    readonly ifMatch: string | undefined,
  ) {
    super();
  }
}

export class SetSizeRetired extends Command<SizeRow> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    readonly retired: boolean,
  ) {
    super();
  }
}
