/** CPU, memory and disk of a simulated machine: a fixed share for Talos, plus what its real processes and files use. */
import { readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { CPUStat, type MachineServiceServer } from '../../../generated/proto/talos/machine/machine';
import type { Machine } from '../machine-environment';
import { processesIn } from '../process-usage';
import { unary } from './serve-call';

const TALOS = { cpuShare: 0.02, memoryBytes: 256 * 2 ** 20, diskBytes: 2 ** 30 };

export function usageCalls(machine: Machine): Pick<MachineServiceServer, 'memory' | 'mounts' | 'systemStat'> {
  const { record, world } = machine;
  const createdAt = Date.now();
  const dir = (): string => world.files.dir(record.ref) + path.sep;
  const used = async (what: 'cpuSeconds' | 'memoryBytes'): Promise<number> =>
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
      const available =
        machine.fault.kind === 'full-disk'
          ? 0n
          : BigInt(Math.max(0, record.diskBytes - TALOS.diskBytes - files));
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
