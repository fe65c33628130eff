import { Command } from '@nestjs/cqrs';

export interface AuditSender {
  readonly clusterId: string;
  /** The Authorization header. */
  readonly authorization: string;
  readonly address: string;
}

export class ReceiveAudit extends Command<void> {
  constructor(
    readonly sender: AuditSender,
    readonly events: readonly object[],
  ) {
    super();
  }
}
