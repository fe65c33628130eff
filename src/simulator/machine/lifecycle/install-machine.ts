/** Applies the first config to a machine in maintenance mode. */
import { versionOfImage, type NodeConfig } from '../../config/node-config';
import { findInstallDisk } from '../storage/disks';
import { pullInstaller } from './pull-installer';
import type { Machine } from '../machine-environment';

/** Talos accepts a config whose disk is missing. The install then fails, and the reboot loses the unsaved config. */
export function installMachine(machine: Machine, config: NodeConfig): void {
  const { record, world } = machine;
  const install = async (): Promise<void> => {
    if (record.installedVersion === undefined) {
      const disk = findInstallDisk(record, config);
      if (disk === undefined) {
        machine.log(`install failed: no writable disk ${config.machine.install?.disk ?? ''}`);
        return;
      }
      const schematic = pullInstaller(world, config.installImage);
      if (machine.fault.kind === 'break-install') {
        machine.log('install failed after partitioning (injected fault)');
        // Talos takes a disk with a META partition for an installation.
        record.installedVersion = record.talosVersion;
        record.lacksBootLoader = true;
      } else {
        record.installedSchematic = schematic;
        record.installedVersion = versionOfImage(config.installImage) ?? record.talosVersion;
        record.installedImage = config.installImage;
      }
      record.systemDisk = disk;
    }
    world.files.writeConfig(record.ref, config.text);
    machine.save();
    machine.stage = 'rebooting';
  };
  machine.leave('installing', install, () => machine.powerOnAgain());
}
