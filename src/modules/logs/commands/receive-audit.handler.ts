import { CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { DomainError } from '../../../domain/shared/errors';
import { KeyedSemaphore } from '../../../platform/keyed-semaphore';
import { AnonymousRates } from '../../access/anonymous-rates';
import { hashToken } from '../../access/api-token';
import { AuditBatchRepository } from '../audit-batch.repository';
import { AuditTokens } from '../audit-tokens';
import { ReceiveAudit } from './receive-audit.command';

/** A busy cluster must not take the database connections of others. Its API servers retry a refused batch. */
const BATCHES_PER_CLUSTER = 8;

function tokenIn(authorization: string): string {
  const [scheme, value = ''] = authorization.split(' ');
  return scheme === 'Basic' ? (Buffer.from(value, 'base64').toString().split(':')[1] ?? '') : value;
}

/** The source addresses are those of the gateway and of platform machines, never of the client. */
function toLine(event: object): string {
  const kept = { ...event, sourceIPs: undefined };
  try {
    return `${JSON.stringify(kept)}\n`;
  } catch {
    // A deeply nested request overflows the stack. Failing here would let its sender drop the whole batch.
    return `${JSON.stringify({ ...kept, requestObject: undefined })}\n`;
  }
}

@CommandHandler(ReceiveAudit)
export class ReceiveAuditHandler implements ICommandHandler<ReceiveAudit> {
  private readonly writes = new KeyedSemaphore(BATCHES_PER_CLUSTER);

  constructor(
    private readonly rates: AnonymousRates,
    private readonly tokens: AuditTokens,
    private readonly batches: AuditBatchRepository,
  ) {}

  /** Answers only after the batch is stored, so that the API server repeats one that a restart interrupts. */
  async execute({ sender: { clusterId, authorization, address }, events }: ReceiveAudit): Promise<void> {
    const token = tokenIn(authorization);
    await this.rates.admit(address, `${clusterId}:${token}`, () => this.authenticate(clusterId, token));
    const release = this.writes.take(clusterId);
    if (release === undefined) {
      throw new DomainError('limited', 'RATE_LIMITED', 'the cluster sends too many audit batches at once', {
        retryAfterMs: 1000,
      });
    }
    try {
      await this.batches.append(clusterId, events.length, await promisify(gzip)(events.map(toLine).join('')));
    } finally {
      release();
    }
  }

  private async authenticate(clusterId: string, token: string): Promise<void> {
    const expected = await this.tokens.find(clusterId);
    if (expected === undefined || !timingSafeEqual(hashToken(token), hashToken(expected))) {
      throw new DomainError('unauthenticated', 'TOKEN_INVALID', '');
    }
  }
}
