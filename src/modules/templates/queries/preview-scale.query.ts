import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { WriterKind } from '../../../domain/templates/writers/writer';
import type { SyncPreview } from '../preview-sync';
import { StoredTemplate, type Revision } from '../stored-template';

export class PreviewScale extends Query<SyncPreview> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
    readonly revise: Revision,
    readonly writer: WriterKind | undefined,
  ) {
    super();
  }
}

@QueryHandler(PreviewScale)
export class PreviewScaleHandler implements IQueryHandler<PreviewScale> {
  constructor(private readonly own: StoredTemplate) {}

  execute({ tenantId, cluster, revise, writer }: PreviewScale): Promise<SyncPreview> {
    const terms = { allowUnprotected: false, writer };
    return this.own.preview(tenantId, cluster, revise, terms);
  }
}
