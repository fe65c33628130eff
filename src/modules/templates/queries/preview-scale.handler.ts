import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { StoredTemplate } from '../stored-template';
import type { SyncPreview } from '../preview-sync';
import { withSizes } from '../scale-request';
import { PreviewScale } from './preview-scale.query';

@QueryHandler(PreviewScale)
export class PreviewScaleHandler implements IQueryHandler<PreviewScale> {
  constructor(private readonly own: StoredTemplate) {}

  execute({ tenantId, cluster, input }: PreviewScale): Promise<SyncPreview> {
    const terms = { allowDowngrade: false, allowUnprotected: false };
    return this.own.preview(tenantId, cluster, withSizes(input), terms);
  }
}
