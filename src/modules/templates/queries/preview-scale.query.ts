import { Query } from '@nestjs/cqrs';
import type { Revision } from '../stored-template';
import type { SyncPreview } from '../preview-sync';

export class PreviewScale extends Query<SyncPreview> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
    readonly revise: Revision,
  ) {
    super();
  }
}
