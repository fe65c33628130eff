/** Reads the CPU time and resident memory of the simulator's own child processes. */
import { readFile } from 'node:fs/promises';

const TICKS_PER_SECOND = 100;
const PAGE_BYTES = 4096;

export interface ProcessUsage {
  readonly pid: string;
  readonly cpuSeconds: number;
  readonly memoryBytes: number;
}

/** The simulator's descendants whose arguments name the directory. Empty on systems without /proc. */
export async function processesIn(dir: string, pid = String(process.pid)): Promise<ProcessUsage[]> {
  const read = (file: string): Promise<string> => readFile(`/proc/${pid}/${file}`, 'utf8').catch(() => '');
  const isSimulator = pid === String(process.pid);
  if (!isSimulator && !(await read('cmdline')).includes(dir)) {
    return [];
  }
  const children = (await read(`task/${pid}/children`)).match(/\d+/g) ?? [];
  const below = (await Promise.all(children.map((child) => processesIn(dir, child)))).flat();
  // utime, stime and rss of proc_pid_stat(5), counted from the field after the command name.
  const {
    11: user = 0,
    12: system = 0,
    21: pages = 0,
  } = (await read('stat'))
    .replace(/^.*\) /, '')
    .split(' ')
    .map(Number);
  return isSimulator
    ? below
    : [...below, { pid, cpuSeconds: (user + system) / TICKS_PER_SECOND, memoryBytes: pages * PAGE_BYTES }];
}
