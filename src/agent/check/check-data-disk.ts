/** The first machine of an agent that supports data disks is requested with one. */
import type { Machine, MachineShape } from '../../generated/proto/quorate/provider/v1/provider';
import { DATA_DISK_SERIAL } from '../sdk/infra-provider';
import type { CheckStage } from './check-stage';
import { SHAPE } from './local-provider-service';
import { talosEndpointOf } from './machine-faults';
import { BrokenPromise } from './promises';
import { disksAt } from './talos-probe';

const DATA_DISK_BYTES = 2 ** 30;
const TALOS_MS = 10_000;
const CALLS = ['Heartbeat', 'PollMachineRequests', 'ClaimMachineRequest'];

export const declaresDataDisks = ({ service }: CheckStage): boolean => service.dataDiskCalls.size > 0;

export const shapeFor = (stage: CheckStage): MachineShape =>
  declaresDataDisks(stage) ? { ...SHAPE, dataDiskBytes: BigInt(DATA_DISK_BYTES) } : SHAPE;

export async function findDataDisk({ service }: CheckStage, machine: Machine): Promise<string> {
  const silent = CALLS.filter((call) => !service.dataDiskCalls.has(call));
  if (silent.length > 0) {
    throw new BrokenPromise(`supports_data_disks is not set in ${silent.join(' and ')}`);
  }
  if (machine.linked === true) {
    return 'the check cannot reach a linked machine, so check its disk yourself';
  }
  const endpoint = talosEndpointOf(machine);
  const disks = await disksAt(endpoint, TALOS_MS).catch((error: unknown) => {
    throw new BrokenPromise(`cannot list the disks at ${endpoint}: ${String(error)}`);
  });
  const [disk, second] = disks.filter(({ serial }) => serial === DATA_DISK_SERIAL);
  if (disk === undefined || second !== undefined || disk.size < DATA_DISK_BYTES) {
    throw new BrokenPromise(
      `Talos must report one disk of 1 GiB or more with the serial ${DATA_DISK_SERIAL}`,
    );
  }
  return disk.dev_path;
}
