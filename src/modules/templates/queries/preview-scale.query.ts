import { Query } from '@nestjs/cqrs';
import type { ScaleRequest } from '../../../domain/cluster/resize-spec';
import type { SyncPreview } from '../preview-sync';

export class PreviewScale extends Query<SyncPreview> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
    readonly input: ScaleRequest,
  ) {
    super();
  }
}
