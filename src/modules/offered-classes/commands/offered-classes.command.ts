import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { NewOfferedClass } from '../offered-class.repository';

export class CreateOfferedClass extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly offered: NewOfferedClass,
  ) {
    super();
  }
}

export class SetOfferedClassQuota extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    readonly defaultQuota: number,
  ) {
    super();
  }
}

export class DeleteOfferedClass extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
  ) {
    super();
  }
}
