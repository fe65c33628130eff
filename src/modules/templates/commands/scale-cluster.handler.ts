import { CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { StoredTemplate } from '../stored-template';
import { ScaleCluster } from './scale-cluster.command';
import type { SyncedTemplate } from './sync-template.command';

@CommandHandler(ScaleCluster)
export class ScaleClusterHandler implements ICommandHandler<ScaleCluster> {
  constructor(private readonly own: StoredTemplate) {}

  execute({ invocation, cluster, revise, previewToken }: ScaleCluster): Promise<SyncedTemplate> {
    const terms = { allowDowngrade: false, allowUnprotected: false, previewToken };
    return this.own.sync(invocation, cluster, revise, terms);
  }
}
