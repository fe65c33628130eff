import { Command } from '@nestjs/cqrs';
import type { PlatformUpgrade } from '../../../domain/maintenance/maintenance-record';
import type { Violation } from '../../../domain/shared/errors';
import type { OperationRow } from '../../operations/operation.repository';
import type { Invocation } from '../../tenancy/invocation';
import type { ChangeTerms, TemplateSource } from '../ports/template-compiler';

export interface SyncedTemplate {
  readonly operation: OperationRow;
  /** The sync changed nothing, so the operation that it returns is an earlier one. */
  readonly unchanged: boolean;
  /** Problems in the template that did not block the sync. */
  readonly warnings: readonly Violation[];
}

export interface SyncTerms extends ChangeTerms {
  /** Set if the platform chose the change. */
  readonly platform?: PlatformUpgrade | undefined;
}

/** Creates or updates a cluster to match its template, or does nothing if it already matches. */
export class SyncTemplate extends Command<SyncedTemplate> {
  constructor(
    readonly invocation: Invocation,
    readonly source: TemplateSource,
    readonly terms: SyncTerms,
    /** The token of the preview that the user confirmed. If undefined, the sync is not checked against a preview. */
    readonly previewToken?: string,
  ) {
    super();
  }
}
