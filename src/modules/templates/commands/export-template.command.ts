import { Command } from '@nestjs/cqrs';
import type { PrintedTemplate } from '../../../domain/template/print-template';
import type { Invocation } from '../../tenancy/invocation';

/** Exports a cluster's template. It is a command, so that it is audited: patches may hold secrets. */
export class ExportTemplate extends Command<PrintedTemplate> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    /** The earlier generation of the cluster to export, or undefined for its current template. */
    readonly generation: number | undefined,
  ) {
    super();
  }
}
