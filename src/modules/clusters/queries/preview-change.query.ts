import { Query } from '@nestjs/cqrs';
import type { RequestedRepair } from '../../../domain/machine/repair';
import type { Consequence } from '../../../domain/preview/list-consequences';
import type { Caller } from '../admit-to-machine';

export class PreviewResume extends Query<readonly Consequence[]> {
  constructor(
    readonly tenantId: string,
    readonly caller: Caller,
    readonly cluster: string,
  ) {
    super();
  }
}

/** Previews a machine's forced removal, replacement or repair, with the same checks as the real request. */
export class PreviewMachineAction extends Query<readonly Consequence[]> {
  constructor(
    readonly tenantId: string,
    readonly caller: Caller,
    readonly cluster: string,
    readonly machine: string,
    readonly verb: 'force-end' | 'remediate' | RequestedRepair,
  ) {
    super();
  }
}

export class PreviewDefragmentation extends Query<readonly Consequence[]> {
  constructor(
    readonly tenantId: string,
    readonly caller: Caller,
    readonly cluster: string,
  ) {
    super();
  }
}
