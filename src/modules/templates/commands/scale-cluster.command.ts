import { Command } from '@nestjs/cqrs';
import type { Revision } from '../stored-template';
import type { Invocation } from '../../tenancy/invocation';
import type { SyncedTemplate } from './sync-template.command';

/** Changes only a cluster's worker pools, machine counts or control-plane size. */
export class ScaleCluster extends Command<SyncedTemplate> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly revise: Revision,
    /** The token of the preview that the user confirmed. If undefined, the change is not checked against a preview. */
    readonly previewToken: string | undefined,
  ) {
    super();
  }
}
