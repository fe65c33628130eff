import { Command } from '@nestjs/cqrs';

export class ReceiveAudit extends Command<void> {
  constructor(
    /** The sender, which `AuditUploads` has authenticated. */
    readonly clusterId: string,
    /** The JSON of an EventList. */
    readonly eventList: Buffer,
  ) {
    super();
  }
}
