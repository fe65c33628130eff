import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { ChangeTerms } from '../../templates/ports/template-compiler';
import type { UpgradeRequest } from '../upgrade-request';
import type { SyncedTemplate } from '../../templates/commands/sync-template.command';

/** Changes only a cluster's Talos and Kubernetes versions. */
export class StartUpgrade extends Command<SyncedTemplate> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly input: UpgradeRequest,
    readonly terms: ChangeTerms,
  ) {
    super();
  }
}
