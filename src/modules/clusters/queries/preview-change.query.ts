import { Query } from '@nestjs/cqrs';
import type { Consequence } from '../../../domain/preview/list-consequences';
import type { Caller } from '../admit-to-machine';

export class PreviewResume extends Query<readonly Consequence[]> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
  ) {
    super();
  }
}

/** Previews a machine's forced removal or replacement, with the same checks as the real request. */
export class PreviewMachineEnd extends Query<readonly Consequence[]> {
  constructor(
    readonly tenantId: string,
    readonly caller: Caller,
    readonly cluster: string,
    readonly machine: string,
    readonly verb: 'force-end' | 'remediate',
  ) {
    super();
  }
}
