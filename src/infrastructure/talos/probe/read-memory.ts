/**
 * Reads whether a machine's API server lacks memory. Pod statuses cannot say: they go stale without an API server, and
 * show a kill by Talos like any other. Sources: mm/oom_kill.c in Linux, and controllers/runtime/oom.go in Talos 1.12.
 */
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { StateService } from '../../../generated/proto/talos/cosi/state';
import { MachineServiceService } from '../../../generated/proto/talos/machine/machine';
import { unary } from '../../../platform/plumbing/grpc-unary';
import { collect, type TalosConnection } from '../connection/talos-connection';
import { LONG_LIST_BYTES } from '../read-resource';

const KEPT_KILLS = 5;
const KERNEL_KILL = /^kern: +\w+: \[([^\]]+)\]: .*Killed process (\d+) \(kube-apiserver\)/;
const API_SERVER_COMMAND = /bin\/kube-apiserver\b/;

/** A source that cannot be read adds nothing. */
export async function memoryFacts(
  connection: TalosConnection,
  deadline: number,
): Promise<Pick<MachineFacts, 'apiServerKills' | 'memoryRatio'>> {
  const [memoryRatio, ...sources] = await Promise.all([
    readMemoryRatio(connection, deadline).catch(() => undefined),
    killsByKernel(connection, deadline).catch(() => []),
    killsByTalos(connection, deadline).catch(() => []),
  ]);
  const kills = sources
    .flat()
    .filter((at) => !Number.isNaN(at.getTime()))
    .map((at) => at.toISOString())
    .sort();
  return {
    ...(memoryRatio !== undefined && { memoryRatio }),
    ...(kills.length > 0 && { apiServerKills: kills.slice(-KEPT_KILLS) }),
  };
}

/** The share of the machine's memory that cannot be reclaimed. */
export async function readMemoryRatio(
  { machine }: TalosConnection,
  deadline: number,
): Promise<number | undefined> {
  const info = (await unary(machine, MachineServiceService.memory, {}, deadline)).messages[0]?.meminfo;
  return info && 1 - Number(info.memavailable) / Number(info.memtotal);
}

async function killsByKernel({ machine }: TalosConnection, deadline: number): Promise<Date[]> {
  const request = { follow: false, tail: false };
  const limits = { deadline, maxBytes: LONG_LIST_BYTES };
  const records = await collect(machine, MachineServiceService.dmesg, request, limits);
  // The kernel logs a process again when it kills the rest of its cgroup.
  const byProcess = new Map<string, Date>();
  for (const { bytes } of records) {
    const [, at, pid] = KERNEL_KILL.exec(Buffer.from(bytes).toString()) ?? [];
    if (at !== undefined && pid !== undefined) {
      byProcess.set(pid, new Date(at));
    }
  }
  return [...byProcess.values()];
}

/** From 1.12, Talos kills the largest pod under memory pressure, before the kernel does. */
async function killsByTalos({ state }: TalosConnection, deadline: number): Promise<Date[]> {
  const request = { namespace: 'runtime', type: 'OOMActions.talos.dev', options: undefined };
  const actions = await collect(state, StateService.list, request, { deadline, maxBytes: LONG_LIST_BYTES });
  return actions.flatMap(({ resource }) =>
    API_SERVER_COMMAND.test(resource?.spec?.yamlSpec ?? '') ? (resource?.metadata?.created ?? []) : [],
  );
}
