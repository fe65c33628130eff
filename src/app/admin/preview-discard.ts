/** After a database has lost changes, the operator keeps one of two timelines. This shows what the other one has. */
import { createHash } from 'node:crypto';
import type { DatabaseLoss } from '../../domain/backups/database-loss';
import { DomainError } from '../../domain/shared/errors';
import { JournalArchive } from '../../reconcile/backup/journal-archive';
import { JournalWriter } from '../../reconcile/backup/journal-writer';
import type { PlatformArchive } from '../../reconcile/backup/platform-archive';
import { PlatformBackupWorker } from '../../reconcile/backup/platform-backups';
import {
  readTimeline,
  type Row,
  type Selection,
  type TimelineRows,
} from '../../reconcile/backup/read-timeline';
import type { OpenPlatform } from './open-platform';

/** A transaction that began this long before the last record may have committed after it. */
const MARGIN_MS = 600_000;

export interface OutdatedDatabase {
  readonly loss: DatabaseLoss;
  /** The timeline that it has been on since the loss. */
  readonly timeline: string;
}

/** Checks the database as a worker does. If it has lost changes, also writes its newest ones to the journal. */
export async function findOutdatedDatabase(open: OpenPlatform): Promise<OutdatedDatabase | undefined> {
  const { journalChecks } = open;
  if ((await journalChecks.position()).installation === undefined) {
    return undefined;
  }
  const parts = open.backups();
  await parts.check.compare();
  const { loss } = await journalChecks.standing();
  if (loss === undefined) {
    return undefined;
  }
  const journal = new JournalArchive(parts.archive);
  await new JournalWriter(parts.records, {
    ...parts,
    journal,
    backups: new PlatformBackupWorker(parts),
  }).flush();
  return { loss, timeline: (await journalChecks.position()).timeline };
}

export interface Choice {
  readonly kept: string;
  readonly discarded: readonly string[];
  /** The timelines are the same up to this time. */
  readonly since: Date;
}

/** Lists the clusters, machines and audited actions that only the discarded timelines have. */
export async function listDiscarded(
  archive: PlatformArchive,
  { kept, discarded, since }: Choice,
): Promise<string[]> {
  const selection: Selection = {
    tables: new Map(
      ['tenants', 'clusters', 'machine_requests', 'audit_events'].map((table) => [table, 'id']),
    ),
    keeps: (table, row) =>
      table === 'tenants' || Date.parse(String(row['created_at'] ?? row['at'])) > since.getTime() - MARGIN_MS,
  };
  const ofKept = await readTimeline(archive, kept, selection);
  const lines = new Set<string>();
  for (const timeline of discarded) {
    describeOthers(await readTimeline(archive, timeline, selection), ofKept).forEach((line) =>
      lines.add(line),
    );
  }
  // Names of users come from identity providers, and could hold a terminal's escape sequences.
  return [...lines].map((line) => line.replace(/\p{C}/gu, '?'));
}

function describeOthers({ tables }: TimelineRows, kept: TimelineRows): string[] {
  const only = (table: string): Row[] =>
    [...(tables.get(table) ?? [])].flatMap(([id, row]) =>
      row === null || kept.tables.get(table)?.has(id) ? [] : [row],
    );
  const tenantOf = (row: Row): string =>
    String(tables.get('tenants')?.get(String(row['tenant_id']))?.['name']);
  const action = (row: Row): string =>
    [
      new Date(String(row['at'])).toISOString(),
      tenantOf(row),
      row['actor'],
      row['action'],
      row['object'],
    ].join('  ');
  return [
    ...only('clusters')
      .map((row) => `cluster ${tenantOf(row)}/${String(row['name'])}, with its certificates and keys`)
      .sort(),
    ...only('machine_requests')
      .map((row) => `the record of machine ${String(row['name'])}, which keeps running`)
      .sort(),
    ...only('audit_events')
      .filter(({ outcome }) => outcome === 'allowed')
      .map(action)
      .sort(),
  ];
}

export interface Confirmation {
  /** The command, without `--confirm`. */
  readonly command: string;
  readonly given: string | undefined;
  readonly say: (line: string) => void;
}

/** Prints the preview. @throws DomainError `refused` unless the operator has confirmed this same preview. */
export function confirmDiscard(lines: readonly string[], { command, given, say }: Confirmation): void {
  const code = createHash('sha256')
    .update(JSON.stringify([command, lines]))
    .digest('hex')
    .slice(0, 8);
  say(lines.length === 0 ? 'This discards no cluster, machine or audited action.' : 'This discards:');
  lines.forEach((line) => say(`  ${line}`));
  say('Revocations stay in effect, and all clusters stay on hold until you release them.');
  if (given !== code) {
    const cause = given === undefined ? 'this was a preview' : 'the code is not that of this preview';
    const message = `nothing was discarded, because ${cause}. To continue, run: quorate-admin platform ${command} --confirm ${code}`;
    throw new DomainError('refused', 'DISCARD_NOT_CONFIRMED', message);
  }
}
