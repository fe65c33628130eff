import type { MachineReading } from '../../domain/monitoring/derive-sample';
import { MachineServiceService } from '../../generated/proto/talos/machine/machine';
import { unary } from '../../platform/plumbing/grpc-unary';
import type { ClientIdentity, TalosConnection } from '../talos/connection/talos-connection';
import { withConnection } from '../talos/connection/shared-connections';
import { readMemoryRatio } from '../talos/probe/read-memory';
import { CallTimer } from '../talos/connection/call-timer';

type Part = Partial<MachineReading>;

/** etcd's data is on /var, unless it has a volume of its own. */
const DATA_MOUNTS = ['/var', '/var/lib/etcd'];

/** Merges partial readings, skipping those that fail. */
export async function mergeParts(parts: readonly Promise<Part>[]): Promise<Part> {
  const read = await Promise.all(parts.map((part) => part.catch((): Part => ({}))));
  return read.reduce((all, part) => ({ ...all, ...part }), {});
}

export function readMachineUsage(
  endpoint: string,
  identity: ClientIdentity,
  timeoutMs: number,
): Promise<Part> {
  return withConnection(endpoint, identity, async (connection, discard) => {
    const usage = await new CallTimer(timeoutMs).run((deadline) =>
      mergeParts([cpu, memory, disk, etcdSize].map((read) => read(connection, deadline))),
    );
    if (Object.keys(usage).length === 0) {
      discard();
    }
    return usage;
  });
}

async function cpu({ machine }: TalosConnection, deadline: number): Promise<Part> {
  const times = (await unary(machine, MachineServiceService.systemStat, {}, deadline)).messages[0]?.cpuTotal;
  if (times === undefined) {
    return {};
  }
  const busySeconds = times.user + times.nice + times.system + times.irq + times.softIrq + times.steal;
  return { cpu: { busySeconds, totalSeconds: busySeconds + times.idle + times.iowait } };
}

async function memory(connection: TalosConnection, deadline: number): Promise<Part> {
  const memoryRatio = await readMemoryRatio(connection, deadline);
  return memoryRatio === undefined ? {} : { memoryRatio };
}

async function disk({ machine }: TalosConnection, deadline: number): Promise<Part> {
  const { messages } = await unary(machine, MachineServiceService.mounts, {}, deadline);
  const ratios = (messages[0]?.stats ?? [])
    .filter(({ mountedOn }) => DATA_MOUNTS.includes(mountedOn))
    .map(({ size, available }) => 1 - Number(available) / Number(size));
  return ratios.length === 0 ? {} : { diskRatio: Math.max(...ratios) };
}

async function etcdSize({ machine }: TalosConnection, deadline: number): Promise<Part> {
  const member = (await unary(machine, MachineServiceService.etcdStatus, {}, deadline)).messages[0]
    ?.memberStatus;
  return member === undefined
    ? {}
    : { etcdSizeBytes: Number(member.dbSize), etcdUsedBytes: Number(member.dbSizeInUse) };
}
