/** Stands in for the kernel's out-of-memory killer. It watches a child process of the simulator, and limits nothing. */
import { processesIn, type ProcessUsage } from '../machine/process-usage';
import { pause } from '../machine/notifier';

/** Talos keeps 512 MiB of a control-plane machine from its pods, and protects 256 MiB for etcd. */
const TALOS_AND_ETCD_BYTES = 768 * 2 ** 20;
const SAMPLE_MS = 200;

/** Resolves once a process whose arguments name `dir` has more resident memory than its machine leaves for it. */
export async function untilOutOfMemory(
  dir: string,
  machineBytes: number,
  signal: AbortSignal,
): Promise<ProcessUsage> {
  for (;;) {
    await pause(SAMPLE_MS, signal);
    const processes = await processesIn(dir);
    const victim = processes.find(({ memoryBytes }) => memoryBytes > machineBytes - TALOS_AND_ETCD_BYTES);
    if (victim !== undefined) {
      return victim;
    }
  }
}

export const describeKill = (
  name: string,
  { pid, memoryBytes }: Pick<ProcessUsage, 'pid' | 'memoryBytes'>,
): string => `Memory cgroup out of memory: Killed process ${pid} (${name}) anon-rss:${memoryBytes / 1024}kB`;
