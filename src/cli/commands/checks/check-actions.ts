import type { ClusterCheck } from '../../api/api-types';
import { isTransient } from '../../api/is-transient';
import { CliExit, CliError, usageError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { plain } from '../../output/plain-text';
import { isTable, printOne, type Shape } from '../../output/print-result';
import type { Terminal } from '../../terminal/terminal';
import { clusterPath } from '../clusters/cluster-path';
import { openSession, secondsFlag, type Session, type SessionFlags } from '../session';

export interface CheckFlags extends SessionFlags {
  readonly image?: string;
  readonly timeout: string;
}

const POLL_MS = 2_000;
/** The server ends a check at its time limit. The CLI waits this much longer for that result. */
const GRACE_MS = 60_000;
const CHECK: Shape<ClusterCheck> = { noun: 'check', name: ({ id }) => id, columns: [] };

export async function check(terminal: Terminal, name: string, flags: CheckFlags): Promise<void> {
  const timeoutSeconds = secondsFlag('--timeout', flags.timeout, '30m');
  if (timeoutSeconds < 30) {
    throw usageError(`--timeout ${flags.timeout} is too short`, '--timeout 30s at least');
  }
  const session = await openSession(terminal, flags);
  const checks = clusterPath(session, name, '/checks');
  let report = await session.api.post<ClusterCheck>(checks, { image: flags.image, timeoutSeconds });
  if (report.status === 'running') {
    const path = `${checks}/${encodeURIComponent(report.id)}`;
    const deadline = terminal.now() + timeoutSeconds * 1000 + GRACE_MS;
    report = await follow(session, path, report, deadline).finally(() => cleanUp(session, path));
  }
  await printOne(terminal, session.format, report, CHECK, reportText);
  if (report.status !== 'passed') {
    throw new CliExit(EXIT.failed);
  }
}

async function follow(
  { terminal, api, format }: Session,
  path: string,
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
      report = await api.post<ClusterCheck>(`${path}:advance`, {}, { signal }).catch((error: unknown) => {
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

async function cleanUp({ terminal, api }: Session, path: string): Promise<void> {
  await api.delete(path).catch(() => {
    terminal.err(
      "Warning: the check's pods were not deleted. Kubernetes deletes them after the time limit.\n",
    );
  });
}

function reportText({ status, message, cause, checks }: ClusterCheck): string {
  const causeLine = (text: string | undefined, indent: number): string =>
    text === undefined ? '' : `${' '.repeat(indent)}Likely cause: ${plain(text)}\n`;
  const rows = checks.map(
    (one) =>
      `${one.name.padEnd(20)}${one.status.padEnd(9)}${plain(one.message)}\n${causeLine(one.cause, 29)}`,
  );
  return `${status === 'not-run' ? '' : `${rows.join('')}\n`}${plain(message)}\n${causeLine(cause, 0)}`;
}
