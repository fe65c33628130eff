/** Parses container logs as Talos returns them, and merges those of several machines. */

export const LOG_COMPONENTS = [
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'cluster-autoscaler',
  'audit',
] as const;
export const MAX_LOG_LINES = 1000;

export interface LogLine {
  /** The timestamp, with nine fractional digits so that it sorts as text. */
  readonly at: string;
  readonly machine: string;
  readonly text: string;
}

/** The time of the last log line read, per machine, because machine clocks differ. */
export type LogPositions = ReadonlyMap<string, string>;

/** The CRI format: time, stream, F for a full or P for a partial line, text. Talos runs in UTC. */
const CRI_LINE = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?Z std(?:out|err) ([FP]) ([^\n]*)\n/gm;

/** Leaves out the lines before `since`. */
export function parseContainerLog(machine: string, log: string, since?: Date | null): LogLine[] {
  const lines: LogLine[] = [];
  let text = '';
  for (const [, seconds = '', fraction = '', tag, part = ''] of log.matchAll(CRI_LINE)) {
    text += part;
    if (tag === 'F') {
      lines.push({ at: `${seconds}.${fraction.padEnd(9, '0')}Z`, machine, text });
      text = '';
    }
  }
  const first = since?.toISOString().slice(0, -1) ?? '';
  return lines.filter(({ at }) => at >= first);
}

export interface MergedLogs {
  /** Log lines, oldest first. */
  readonly lines: LogLine[];
  readonly positions: LogPositions;
  /** Machines with missed lines: their log no longer reaches back to the last line read. */
  readonly gaps: string[];
}

/** @param logs the end of each machine's log; empty for a machine that could not be read. */
export function mergeLogs(logs: ReadonlyMap<string, readonly LogLine[]>, after: LogPositions): MergedLogs {
  const parts = [...logs].map(([machine, all]) => {
    const position = after.get(machine) ?? '';
    const fresh = all.filter(({ at }) => at > position);
    const hasGap = position !== '' && fresh.length > 0 && fresh.length === all.length;
    return { machine, fresh, hasGap, position: fresh.at(-1)?.at ?? position };
  });
  return {
    lines: parts.flatMap(({ fresh }) => fresh).sort((a, b) => Number(a.at > b.at) - Number(a.at < b.at)),
    positions: new Map(parts.map(({ machine, position }) => [machine, position])),
    gaps: parts.filter(({ hasGap }) => hasGap).map(({ machine }) => machine),
  };
}
