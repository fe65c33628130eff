/** Reset. Depending on what is wiped, the machine returns as a node, in maintenance mode, or not at all. */
import { status } from '@grpc/grpc-js';
import semver from 'semver';
import { rmSync } from 'node:fs';
import {
  ResetRequest_WipeMode as WipeMode,
  type ResetRequest,
} from '../../../generated/proto/talos/machine/machine';
import type { Machine } from '../machine-environment';
import { systemVolumes } from '../storage/system-volumes';
import { TalosError } from '../api/talos-error';

export function resetMachine(machine: Machine, request: ResetRequest): void {
  const labels = request.systemPartitionsToWipe.filter((spec) => spec.wipe).map((spec) => spec.label);
  for (const { id, spec } of systemVolumes(machine.config?.text)) {
    if (labels.includes(id) && spec.location === undefined && !wipesDirectories(machine, labels)) {
      throw new TalosError(status.UNKNOWN, `failed to reset: volume "${id}" is not located`);
    }
  }
  const wholeDisk = labels.length === 0 && request.mode !== WipeMode.USER_DISKS;
  machine.leave(
    'resetting',
    async () => {
      if (!request.graceful) {
        return;
      }
      if (machine.etcd?.member !== undefined) {
        await machine.etcd.leave();
      }
      machine.world.discovery.leave(machine.record.ref, 'delete-record');
    },
    async () => {
      await wipe(machine, wholeDisk ? ['STATE', 'EPHEMERAL', 'ETCD'] : labels);
      machine.record.diskWiped = wholeDisk;
      if (!request.reboot) {
        machine.record.power = 'off';
      }
      machine.save();
      if (request.reboot && !wholeDisk) {
        await machine.powerOnAgain();
      }
    },
  );
}

/** Talos 1.14 accepts the label of a directory together with that of its partition. */
function wipesDirectories({ record }: Machine, labels: readonly string[]): boolean {
  return (semver.parse(record.installedVersion)?.minor ?? 0) >= 14 && labels.includes('EPHEMERAL');
}

async function wipe(machine: Machine, labels: readonly string[]): Promise<void> {
  const { record, world } = machine;
  record.keySlots &&= record.keySlots.filter(({ volume }) => !labels.includes(volume));
  const etcd = systemVolumes(machine.config?.text).find(({ id }) => id === 'ETCD');
  if (labels.includes(etcd?.spec.type === 'partition' ? 'ETCD' : 'EPHEMERAL')) {
    rmSync(world.files.kubernetesDir(record.ref), { recursive: true, force: true });
    const dataDir = `${world.files.etcdDir(record.ref)}/data`;
    rmSync(dataDir, { recursive: true, force: true });
  }
  if (!labels.includes('STATE')) {
    return;
  }
  world.files.writeConfig(record.ref, undefined);
  delete record.nodeId;
  machine.config = undefined;
}
