// CPU time and memory of process trees, from Linux's /proc.
import { readFileSync } from 'node:fs';

const MS_PER_TICK = 10;

/** @returns {string} empty once the process has exited */
function read(pid, file) {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}

/** @type {(values: number[]) => number} */
export const sum = (values) => values.reduce((total, value) => total + value, 0);

/** @type {(pid: number) => number[]} */
const tree = (pid) => [
  pid,
  ...(read(pid, `task/${pid}/children`).match(/\d+/g) ?? []).map(Number).flatMap(tree),
];

/** User and system time, including that of children that have exited. @type {(pid: number) => number} */
export const cpuMs = (pid) =>
  MS_PER_TICK *
  sum(
    tree(pid).flatMap((one) =>
      read(one, 'stat')
        .replace(/^.*\) /, '')
        .split(' ')
        .slice(11, 15)
        .map(Number),
    ),
  );

/** Proportional set size, so that shared pages count once. @type {(pid: number) => number} */
export const memoryMb = (pid) =>
  sum(tree(pid).map((one) => Number(/^Pss:\s+(\d+)/m.exec(read(one, 'smaps_rollup'))?.[1] ?? 0))) / 1024;
