import { z } from 'zod';
import { linkEndpoints } from '../../domain/link/link-addresses';
import { MachineServiceService } from '../../generated/proto/talos/machine/machine';
import { MaintenanceMachines } from '../../modules/link/link-ports';
import type { Inspection } from '../../modules/link/link.repository';
import { unary } from '../../platform/plumbing/grpc-unary';
import { maintenanceVersion } from './probe/gather-machine-facts';
import { listDisks } from './list-disks';
import { readResource } from './read-resource';
import { TalosConnection } from './connection/talos-connection';

const TIMEOUT_MS = 10_000;
const UNIQUE_TOKEN_KEY = 0x10;
const MAX_DISKS = 64;

/** CPUs come from kernel statistics, because virtual machines and small boards often have no SMBIOS data. */
const CpuStats = z.object({ cpu: z.array(z.unknown()) });
/** The total memory, in KiB. */
const MemoryStats = z.object({
  total: z
    .int()
    .min(0)
    .max(2 ** 40),
});
const Size = z.int().min(0).catch(0);

const printable = (text: string): string => text.replace(/[^ -~]/g, '').slice(0, 100);

export class GrpcMaintenanceMachines extends MaintenanceMachines {
  async writeIdentity(address: string, token: string): Promise<void> {
    const request = { key: UNIQUE_TOKEN_KEY, value: Buffer.from(token) };
    await call(address, ({ machine }, deadline) =>
      unary(machine, MachineServiceService.metaWrite, request, deadline),
    );
  }

  inspect(address: string): Promise<Inspection> {
    return call(address, async (connection, deadline) => {
      const [cpu, memory, disks, { talosVersion }] = await Promise.all([
        readResource(connection, ['perf', 'CPUStats.perf.talos.dev', 'latest'], deadline),
        readResource(connection, ['perf', 'MemoryStats.perf.talos.dev', 'latest'], deadline),
        listDisks(connection, deadline),
        maintenanceVersion(connection, deadline),
      ]);
      const hardware = {
        cpus: CpuStats.parse(cpu).cpu.length,
        memoryBytes: MemoryStats.parse(memory).total * 1024,
        disks: disks
          .filter(({ readonly, cdrom, size }) => !readonly && !cdrom && size > 0)
          .slice(0, MAX_DISKS)
          .map(({ dev_path, size, model }) => ({
            path: printable(dev_path),
            sizeBytes: Size.parse(size),
            model: printable(model),
          })),
      };
      return { hardware, talosVersion: talosVersion && printable(talosVersion) };
    });
  }
}

function call<T>(
  address: string,
  work: (connection: TalosConnection, deadline: number) => Promise<T>,
): Promise<T> {
  const connection = TalosConnection.inTunnel(linkEndpoints(address).talosEndpoint);
  return work(connection, Date.now() + TIMEOUT_MS).finally(() => connection.close());
}
