import type { ClusterLogs } from '../../api/api-types';
import { isTransient } from '../../api/read-problem';
import { CliError } from '../../cli-error';
import { documentOf, isTable, type Shape } from '../../output/print-result';
import type { Session } from '../session';

export interface LogFlags {
  readonly component: string;
  readonly machine?: string;
  readonly tail: string;
  readonly follow?: boolean;
}

const POLL_MS = 2_000;
const LINE: Shape<ClusterLogs['lines'][number]> = {
  noun: 'machine',
  name: (line) => line.machine,
  columns: [],
};

export async function print(session: Session, name: string, flags: LogFlags): Promise<void> {
  const { component, machine, tail } = flags;
  const stopped = new AbortController();
  const { signal } = stopped;
  const read = (query: { cursor?: string; before?: string; tail?: string } = {}): Promise<ClusterLogs> =>
    session.api.get('clusters/{cluster}/logs', {
      cluster: name,
      query: { component, machine, tail, ...query },
      signal,
    });
  let page = await read();
  while (page.earlier !== undefined) {
    const { lines, cursor } = page;
    const earlier = await read({ before: page.earlier, tail: String(Number(tail) - lines.length) });
    page = { ...earlier, lines: [...earlier.lines, ...lines], cursor };
  }
  if (flags.follow !== true && page.lines.length === 0 && page.warnings.length > 0) {
    throw new CliError(`cannot read the logs of ${component}`, {
      why: page.warnings,
      next: `quorate cluster explain ${name}`,
    });
  }
  await printPage(session, page, []);
  const stopListening = session.terminal.onInterrupt(() => stopped.abort());
  try {
    while (flags.follow === true && !signal.aborted) {
      await session.terminal.pause(POLL_MS, signal);
      const { cursor, warnings } = page;
      page = await read({ cursor }).catch((error: unknown) => {
        if (!isTransient(error)) {
          throw error;
        }
        return {
          lines: [],
          machines: [],
          cursor,
          warnings: signal.aborted ? [] : [`${error.message}; retrying`],
        };
      });
      await printPage(session, page, warnings);
    }
  } finally {
    stopListening();
  }
}

async function printPage(
  { terminal, format }: Session,
  { lines, warnings, machines }: ClusterLogs,
  shown: readonly string[],
): Promise<void> {
  warnings
    .filter((warning) => !shown.includes(warning))
    .forEach((warning) => terminal.err(`Warning: ${warning}\n`));
  for (const line of lines) {
    const prefix = machines.length > 1 || format === 'wide' ? `${line.machine} ` : '';
    terminal.out(isTable(format) ? `${prefix}${line.text}\n` : await documentOf(format, line, LINE));
  }
}
