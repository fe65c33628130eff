/** Applies the first config to a machine in maintenance mode. */
import { versionOfImage, type NodeConfig } from '../../config/node-config';
import { findInstallDisk } from '../storage/disks';
import { pause } from '../notifier';
import { pullInstaller } from './pull-installer';
import type { Machine } from '../machine-environment';

const TASK = '[talos] task install (1/1):';
/** How long Talos retries a pull. */
const PULL_LIMIT_MS = 20 * 60_000;
const PULL_RETRY_MS = 100;
/** Talos delivers its kernel log before it reboots. */
const DRAIN_MS = 500;

/** Talos accepts a config that it cannot install. It then logs why, and the reboot loses the unsaved config. */
export function installMachine(machine: Machine, config: NodeConfig): void {
  const { record, world, kernelLog, alive } = machine;
  const install = async (): Promise<void> => {
    if (record.installedVersion === undefined) {
      kernelLog.write(`${TASK} starting`);
      const failure = await runInstaller(machine, config).then(
        () => undefined,
        (error: unknown) => (error as Error).message,
      );
      alive.throwIfAborted();
      kernelLog.write(failure === undefined ? `${TASK} done, 1s` : `${TASK} failed: ${failure}`);
      await pause(machine.link === undefined ? 0 : DRAIN_MS, alive);
      if (failure !== undefined) {
        machine.log(`install failed: ${failure}`);
        return;
      }
    }
    world.files.writeConfig(record.ref, config.text);
    machine.save();
    machine.stage = 'rebooting';
  };
  machine.leave('installing', install, () => machine.powerOnAgain());
}

/** @throws in the words of Talos's install task. */
async function runInstaller(machine: Machine, config: NodeConfig): Promise<void> {
  const { record } = machine;
  const disk = findInstallDisk(record, config);
  if (disk === undefined) {
    throw new Error(`lstat ${config.machine.install?.disk ?? ''}: no such file or directory`);
  }
  const schematic = await pull(machine, config.installImage);
  if (machine.fault.kind === 'fail-install') {
    machine.kernelLog.write(`failed to wipe blockdevice ${disk}: input/output error`);
    throw new Error('task "upgrade" failed: exit code 1');
  }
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

/** Returns the installer's schematic. */
async function pull(machine: Machine, image: string | undefined): Promise<string> {
  const failed = (cause: string): string =>
    `failed to pull image "${image}": failed to resolve reference "${image}": ${cause}`;
  const refused = failed('failed to do request: dial tcp 192.0.2.1:443: connect: connection refused');
  const until = performance.now() + (machine.fault.delayMs ?? PULL_LIMIT_MS);
  if (machine.fault.kind === 'fail-pull') {
    machine.kernelLog.write(`[talos] retrying error: ${refused}`);
  }
  while (machine.fault.kind === 'fail-pull') {
    if (performance.now() >= until) {
      throw new Error(`2 error(s) occurred:\n\t${refused}\n\ttimeout`);
    }
    await pause(PULL_RETRY_MS, machine.alive);
  }
  try {
    return pullInstaller(machine.world, image);
  } catch (error) {
    throw new Error(`1 error(s) occurred:\n\t${failed(`${image}: not found`)}`, { cause: error });
  }
}
