import { Command } from '@nestjs/cqrs';
import type { ScaleRequest } from '../../../domain/cluster/resize-spec';
import type { Invocation } from '../../tenancy/invocation';
import type { SyncedTemplate } from './sync-template.command';

/** Changes only a cluster's machine counts or control-plane size. */
export class ScaleCluster extends Command<SyncedTemplate> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly input: ScaleRequest,
    /** The token of the preview that the user confirmed. If undefined, the change is not checked against a preview. */
    readonly previewToken: string | undefined,
  ) {
    super();
  }
}
