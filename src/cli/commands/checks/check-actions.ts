import type { ClusterCheck } from '../../api/api-types';
import { isTransient } from '../../api/read-problem';
import { CliExit, CliError, usageError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { plain } from '../../output/plain-text';
import { isTable, printText } from '../../output/print-result';
import { secondsFlag, type Session } from '../session';

export interface CheckFlags {
  readonly image?: string;
  readonly timeout: string;
}

type CheckIds = Readonly<Record<'cluster' | 'check', string>>;

const POLL_MS = 2_000;
/** The server ends a check at its time limit. The CLI waits this much longer for that result. */
const GRACE_MS = 60_000;

export async function check(session: Session, name: string, flags: CheckFlags): Promise<void> {
  const timeoutSeconds = secondsFlag('--timeout', flags.timeout, '30m');
  if (timeoutSeconds < 30) {
    throw usageError(`--timeout ${flags.timeout} is too short`, '--timeout 30s at least');
  }
  let report = await session.api.post('clusters/{cluster}/checks', {
    cluster: name,
    body: { image: flags.image, timeoutSeconds },
  });
  if (report.status === 'running') {
    const ids = { cluster: name, check: report.id };
    const deadline = session.terminal.now() + timeoutSeconds * 1000 + GRACE_MS;
    report = await follow(session, ids, report, deadline).finally(() => cleanUp(session, ids));
  }
  await printText(session, report, `check/${report.id}`, reportText);
  if (report.status !== 'passed') {
    throw new CliExit(EXIT.failed);
  }
}

async function follow(
  { terminal, api, format }: Session,
  ids: CheckIds,
  started: ClusterCheck,
  deadline: number,
): Promise<ClusterCheck> {
  const stopped = new AbortController();
  const { signal } = stopped;
  const stopListening = terminal.onInterrupt(() => stopped.abort());
  let report = started;
  let shown = '';
  try {
    while (report.status === 'running') {
      if (signal.aborted) {
        throw new CliError('the check was interrupted', { exitCode: EXIT.interrupted });
      }
      if (terminal.now() > deadline) {
        throw new CliError('the check did not finish in time', {
          exitCode: EXIT.timedOut,
          why: [report.message],
        });
      }
      if (isTable(format) && report.message !== shown) {
        terminal.err(`${plain((shown = report.message))}\n`);
      }
      await terminal.pause(POLL_MS, signal);
      report = await api
        .post('clusters/{cluster}/checks/{check}:advance', { ...ids, signal })
        .catch((error: unknown) => {
          if (!isTransient(error)) {
            throw error;
          }
          return { ...started, message: `${error.message}; retrying` };
        });
    }
    return report;
  } finally {
    stopListening();
  }
}

async function cleanUp({ terminal, api }: Session, ids: CheckIds): Promise<void> {
  await api.delete('clusters/{cluster}/checks/{check}', ids).catch(() => {
    terminal.err(
      "Warning: the check's pods were not deleted. Kubernetes deletes them after the time limit.\n",
    );
  });
}

function reportText({ status, message, cause, checks, warnings = [] }: ClusterCheck): string {
  const causeLine = (text: string | undefined, indent: number): string =>
    text === undefined ? '' : `${' '.repeat(indent)}Likely cause: ${plain(text)}\n`;
  const rows = checks.map(
    (one) =>
      `${one.name.padEnd(20)}${one.status.padEnd(9)}${plain(one.message)}\n${causeLine(one.cause, 29)}`,
  );
  const notes = warnings.map((warning) => `Warning: ${plain(warning)}\n`).join('');
  return `${status === 'not-run' ? '' : `${rows.join('')}\n`}${plain(message)}\n${causeLine(cause, 0)}${notes}`;
}
