import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { StoredTemplate } from '../stored-template';
import type { SyncPreview } from '../preview-sync';
import { PreviewScale } from './preview-scale.query';

@QueryHandler(PreviewScale)
export class PreviewScaleHandler implements IQueryHandler<PreviewScale> {
  constructor(private readonly own: StoredTemplate) {}

  execute({ tenantId, cluster, revise }: PreviewScale): Promise<SyncPreview> {
    const terms = { allowDowngrade: false, allowUnprotected: false };
    return this.own.preview(tenantId, cluster, revise, terms);
  }
}
