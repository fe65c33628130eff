import { Query } from '@nestjs/cqrs';
import type { Consequence } from '../../../domain/preview/list-consequences';
import type { Caller } from '../admit-to-machine';

/** What the end of a pause would let begin; changes nothing. */
export class PreviewResume extends Query<readonly Consequence[]> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
  ) {
    super();
  }
}

/** What the end of a machine by hand would do. Refused as the change itself would be; changes nothing. */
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
