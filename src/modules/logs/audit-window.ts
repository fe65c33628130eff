/** Reads a cluster's recent Kubernetes audit events as log lines. */
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { Injectable } from '@nestjs/common';
import { MAX_LOG_LINES, type LogLine } from '../../domain/logs/merge-logs';
import { counted } from '../../domain/shared/counted';
import type { Call, ResponseOf } from '../../platform/http/route';
import type { ControlPlane } from '../monitoring/control-planes';
import { AuditBatchRepository, type AuditBatch } from './audit-batch.repository';
import type { readClusterLogs } from './logs.schemas';

const SOURCE = 'audit';
const MAX_BATCHES = 200;
/** An event with a request body can have 100 KB. */
const MAX_CHARACTERS = 4_000_000;

const off = (cluster: string): string =>
  `The audit log is off. Turn it on under Settings in the console, or run: quorate cluster set audit-log ${cluster} changes`;
const SILENT =
  'The audit log is on, but no event has arrived in the last hour. If the cluster is Ready and up to date, its API servers cannot deliver them: tell the platform operator.';

@Injectable()
export class AuditWindow {
  constructor(private readonly batches: AuditBatchRepository) {}

  async read(
    { clusterId, hasAuditLog }: ControlPlane,
    cluster: string,
    { tail, cursor, before }: Call<typeof readClusterLogs>['query'],
  ): Promise<ResponseOf<typeof readClusterLogs>> {
    const isFollowing = cursor !== '';
    const after = BigInt(/^audit=(\d{1,18})$/.exec(cursor)?.[1] ?? 0);
    const wanted = isFollowing ? MAX_LOG_LINES : tail;
    const range = { after, before: before === undefined ? undefined : BigInt(before) };
    // One more than a page, to know whether there are earlier ones.
    const found = await this.batches.newest(clusterId, range, MAX_BATCHES + 1);
    const { lines, oldest } = await readPage(found.slice(0, MAX_BATCHES), wanted);
    const hasEarlier = oldest !== found.at(-1);
    const hasGap = isFollowing && (hasEarlier || lines.length > wanted);
    const earlier = !isFollowing && hasEarlier && lines.length < wanted ? oldest?.seq.toString() : undefined;
    const isEmpty = after === 0n && before === undefined && found.length === 0;
    const { dropped, failure, refusal } = await this.batches.losses(clusterId);
    return {
      lines: lines.slice(-wanted),
      machines: [SOURCE],
      cursor: `${SOURCE}=${found[0]?.seq ?? after}`,
      ...(earlier !== undefined && { earlier }),
      warnings: [
        ...(earlier === undefined
          ? []
          : ['Earlier events are left out, because they do not fit in one response.']),
        ...(isEmpty ? [hasAuditLog === true ? SILENT : off(cluster)] : []),
        ...(hasGap ? ['Events are left out here, because they arrive too fast to follow.'] : []),
        ...(refusal === undefined
          ? []
          : [
              `Quorate refused a batch of events at ${refusal.at.toISOString()} with HTTP ${refusal.status}. Its events are missing, unless a retry within 80 seconds succeeded.`,
            ]),
        ...(failure === undefined ? [] : [`Delivery to your bucket fails: ${failure}.`]),
        ...(dropped === 0
          ? []
          : [`${counted(dropped, 'event was', 'events were')} dropped before reaching your bucket.`]),
      ],
    };
  }
}

/** Reads batches, newest first, until there are enough lines or the response is full. Returns the last one read. */
async function readPage(
  batches: readonly AuditBatch[],
  wanted: number,
): Promise<{ lines: LogLine[]; oldest: AuditBatch | undefined }> {
  const lines: LogLine[] = [];
  let characters = 0;
  let oldest: AuditBatch | undefined;
  for (const batch of batches) {
    if (lines.length >= wanted || characters >= MAX_CHARACTERS) {
      break;
    }
    const more = await linesOf(batch);
    lines.unshift(...more);
    characters += more.reduce((sum, { text }) => sum + text.length, 0);
    oldest = batch;
  }
  return { lines, oldest };
}

async function linesOf({ body, receivedAt }: AuditBatch): Promise<LogLine[]> {
  const at = receivedAt.toISOString().replace('Z', '000000Z');
  const texts = (await promisify(gunzip)(body)).toString().split('\n').slice(0, -1);
  return texts.map((text) => ({ at, machine: SOURCE, text }));
}
