import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import type { Invocation } from '../../../platform/http/invocation';
import { StoredTemplate, type Revision } from '../stored-template';
import type { Consent, SyncedTemplate } from './sync-template.command';

/** Changes only a cluster's worker pools, machine counts or control-plane size. */
export class ScaleCluster extends Command<SyncedTemplate> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly revise: Revision,
    readonly consent: Consent,
  ) {
    super();
  }
}

@CommandHandler(ScaleCluster)
export class ScaleClusterHandler implements ICommandHandler<ScaleCluster> {
  constructor(private readonly own: StoredTemplate) {}

  execute({ invocation, cluster, revise, consent }: ScaleCluster): Promise<SyncedTemplate> {
    const terms = { allowUnprotected: false, ...consent };
    return this.own.sync(invocation, cluster, revise, terms);
  }
}
