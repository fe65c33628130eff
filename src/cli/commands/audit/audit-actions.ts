import type { AuditRow, AuditVerdict } from '../../api/api-types';
import { isTransient } from '../../api/read-problem';
import { CliError, usageError } from '../../cli-error';
import { documentOf, isTable, printList, printOne } from '../../output/print-result';
import { auditShape, auditVerdictShape } from '../../output/shapes';
import { type Session, limitFlag } from '../session';
import { verifyExport, type ExportEnd } from './verify-export';

export interface AuditListFlags {
  readonly from?: string;
  readonly to?: string;
  readonly actor?: string;
  readonly action?: string;
  readonly object?: string;
  readonly outcome?: string;
  readonly only?: string;
  readonly session?: string;
  readonly limit: string;
  readonly follow?: boolean;
}

const FOLLOW_MS = 2_000;
/** A request for this many rows takes a few seconds. */
const VERIFIED_AT_ONCE = 250_000;

export async function list(session: Session, flags: AuditListFlags): Promise<void> {
  const { terminal, api, format, now } = session;
  const limit = limitFlag(session, flags);
  const { actor, action, object, outcome, only } = flags;
  const query = {
    from: timeFlag('--from', flags.from),
    to: timeFlag('--to', flags.to),
    actor,
    action,
    object,
    outcome,
    only,
    session: flags.session,
  };
  const rows = await api.list('audit', { query, ...limit });
  if (flags.follow !== true) {
    return printList(session, rows, auditShape(now));
  }
  const print = async (newestFirst: readonly AuditRow[]): Promise<void> => {
    for (const row of [...newestFirst].reverse()) {
      terminal.out(isTable(format) ? lineOf(row) : await documentOf(format, row, auditShape(now)));
    }
  };
  const interrupted = new AbortController();
  const stopListening = terminal.onInterrupt(() => interrupted.abort());
  let [newest] = rows;
  let isLost = false;
  await print(rows);
  while (!interrupted.signal.aborted) {
    await terminal.pause(FOLLOW_MS, interrupted.signal);
    // Continue from the last audit row's time, inclusive: more rows may share its millisecond.
    const since = { ...query, ...(newest && { from: newest.at }) };
    const seen = newest?.seq ?? 0;
    try {
      const found = await api.list('audit', { query: since });
      const later = found.filter((row) => row.seq > seen);
      newest = later[0] ?? newest;
      isLost = false;
      await print(later);
    } catch (error) {
      if (!isTransient(error)) {
        throw error;
      }
      terminal.err(isLost ? '' : `${error.message}; retrying\n`);
      isLost = true;
    }
  }
  stopListening();
}

const lineOf = ({ seq, at, actor, action, object, outcome }: AuditRow): string =>
  `${[seq, at, actor, action, object, outcome].join('  ')}\n`;

export async function exportTrail({ terminal, api }: Session): Promise<void> {
  for await (const text of api.stream('audit:export', {})) {
    terminal.out(text);
  }
}

export async function verify(
  session: Session,
  flags: { readonly file?: string; readonly offline?: boolean },
): Promise<void> {
  const end = flags.file === undefined ? undefined : await endOf(flags.file);
  if (end !== undefined) {
    session.terminal.err(`${flags.file ?? ''} is intact: ${String(end.seq)} rows\n`);
  }
  if (flags.offline === true) {
    if (end === undefined) {
      throw usageError('--offline needs an export', 'add --file FILE');
    }
    return;
  }
  const verdict = await verifyOnServer(session, end);
  await printOne(session, verdict, auditVerdictShape);
  if (verdict.fault !== null) {
    const { seq, reason } = verdict.fault;
    const keep = 'keep your existing exports and contact the platform operator';
    throw new CliError(`audit log verification failed at row ${String(seq)}`, {
      why: [reason],
      // An operator's default tenant is the platform, whose log has no other tenant's rows.
      next:
        reason === 'AnchorNotFound'
          ? `if the export is of another tenant, add --tenant NAME; otherwise ${keep}`
          : keep,
    });
  }
}

async function verifyOnServer({ api, terminal }: Session, end: ExportEnd | undefined): Promise<AuditVerdict> {
  const query = { ...(end && { seq: String(end.seq), hash: end.hash }), maxRows: String(VERIFIED_AT_ONCE) };
  let verdict = await api.get('audit:verify', { query });
  while (verdict.nextPageToken !== '') {
    terminal.err(`verified ${String(verdict.rows)} of ${String(verdict.seq)} rows\n`);
    verdict = await api.get('audit:verify', { query: { ...query, pageToken: verdict.nextPageToken } });
  }
  return verdict;
}

async function endOf(file: string): Promise<ExportEnd> {
  const verdict = await verifyExport(file).catch((error: unknown) => {
    throw usageError(`${file} cannot be read`, error instanceof Error ? error.message : String(error));
  });
  if (!verdict.intact) {
    throw new CliError(`${file} failed verification`, {
      why: [`line ${String(verdict.line)}: ${verdict.reason}`],
      next: 'export it again: quorate audit export > trail.jsonl',
    });
  }
  return verdict.end;
}

function timeFlag(flag: string, text: string | undefined): string | undefined {
  if (text !== undefined && Number.isNaN(Date.parse(text))) {
    throw usageError(`${flag} ${text} is not a valid timestamp`, 'use a value such as 2026-12-01T08:00:00Z');
  }
  return text === undefined ? undefined : new Date(text).toISOString();
}
