import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { DomainError } from '../../domain/shared/errors';
import { BODY_LIMIT_BYTES } from '../../platform/http/body-limits';
import { elementsOf } from '../../platform/http/json-bytes';
import { AuditBatchRepository } from './audit-batch.repository';

/** A large batch is stored in parts. Other requests run while each is compressed, and readers need not unpack it all. */
const PART_CHARACTERS = 1_000_000;

/**
 * Events quote their requests, so invalid UTF-8 and keys such as `__proto__` are accepted. Refusing them would let one
 * request drop a whole batch. The source addresses are those of the gateway and of platform machines, never of the client.
 */
function toLine(json: Buffer): string {
  if (json.length > BODY_LIMIT_BYTES) {
    throw new DomainError('invalid', 'BODY_TOO_LARGE', 'an event is larger than 2 MiB');
  }
  const event: unknown = JSON.parse(json.toString());
  if (typeof event !== 'object' || event === null || Array.isArray(event)) {
    throw new SyntaxError('an event is not an object');
  }
  const kept = { ...event, sourceIPs: undefined };
  try {
    return `${JSON.stringify(kept)}\n`;
  } catch {
    // A deeply nested request overflows the stack.
    return `${JSON.stringify({ ...kept, requestObject: undefined })}\n`;
  }
}

function* partsOf(eventList: Buffer): Generator<{ readonly events: number; readonly text: string }> {
  let events = 0;
  let text = '';
  try {
    for (const json of elementsOf(eventList, 'items')) {
      if (text.length >= PART_CHARACTERS) {
        yield { events, text };
        events = 0;
        text = '';
      }
      events = events + 1;
      text = text + toLine(json);
    }
  } catch (error) {
    throw error instanceof SyntaxError
      ? new DomainError('invalid', 'BODY_MALFORMED', 'the body is not an EventList')
      : error;
  }
  yield { events, text };
}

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

@CommandHandler(ReceiveAudit)
export class ReceiveAuditHandler implements ICommandHandler<ReceiveAudit> {
  constructor(private readonly batches: AuditBatchRepository) {}

  /** Answers only after the batch is stored, so that the API server repeats one that a restart interrupts. */
  async execute({ clusterId, eventList }: ReceiveAudit): Promise<void> {
    for (const { events, text } of partsOf(eventList)) {
      await this.batches.append(clusterId, events, await promisify(gzip)(text));
    }
  }
}
