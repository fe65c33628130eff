/** CPU, memory and disk of a simulated machine: a fixed share for Talos, plus what its real processes and files use. */
import { readdir, readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { CPUStat, type MachineServiceServer } from '../../../generated/proto/talos/machine/machine';
import type { Machine } from '../machine-environment';
import { unary } from './serve-call';

const TALOS = { cpuShare: 0.02, memoryBytes: 256 * 2 ** 20, diskBytes: 2 ** 30 };
const TICKS_PER_SECOND = 100;
const PAGE_BYTES = 4096;

interface ProcessUsage {
  readonly cpuSeconds: number;
  readonly memoryBytes: number;
}

export function usageCalls(machine: Machine): Pick<MachineServiceServer, 'memory' | 'mounts' | 'systemStat'> {
  const { record, world } = machine;
  const createdAt = Date.now();
  const dir = (): string => world.files.dir(record.ref) + path.sep;
  const used = async (what: keyof ProcessUsage): Promise<number> =>
    world.engine.kind === 'real' ? sum((await processesIn(dir())).map((usage) => usage[what])) : 0;
  return {
    systemStat: unary(machine, 'SystemStat', async () => {
      const total = ((Date.now() - createdAt) / 1000) * record.cpus;
      const user = total * TALOS.cpuShare + (await used('cpuSeconds'));
      return {
        messages: [
          { metadata: undefined, cpuTotal: CPUStat.create({ user, idle: Math.max(0, total - user) }) },
        ],
      };
    }),
    memory: unary(machine, 'Memory', async () => {
      const free =
        BigInt(Math.max(0, record.memoryBytes - TALOS.memoryBytes - (await used('memoryBytes')))) / 1024n;
      const meminfo = { memtotal: BigInt(record.memoryBytes) / 1024n, memfree: free, memavailable: free };
      return { messages: [{ metadata: undefined, meminfo }] };
    }),
    mounts: unary(machine, 'Mounts', async () => {
      const files = world.engine.kind === 'real' ? await bytesIn(dir()) : 0;
      const available = BigInt(Math.max(0, record.diskBytes - TALOS.diskBytes - files));
      const stats = [
        { filesystem: 'simulated', mountedOn: '/var', size: BigInt(record.diskBytes), available },
      ];
      return { messages: [{ metadata: undefined, stats }] };
    }),
  };
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

async function bytesIn(dir: string): Promise<number> {
  const names = await readdir(dir, { recursive: true });
  return sum(
    await Promise.all(
      names.map((name) =>
        stat(dir + name).then(
          ({ size }) => size,
          () => 0,
        ),
      ),
    ),
  );
}

/** The simulator's descendants whose arguments name the directory. Empty on systems without /proc. */
async function processesIn(dir: string, pid = String(process.pid)): Promise<ProcessUsage[]> {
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
    : [...below, { cpuSeconds: (user + system) / TICKS_PER_SECOND, memoryBytes: pages * PAGE_BYTES }];
}
