import { status } from '@grpc/grpc-js';
import type { UpgradeRequest } from '../../../generated/proto/talos/machine/machine';
import { findInstallerFault, versionOfInstaller } from '../../config/check-installer';
import { pullInstaller } from './pull-installer';
import type { Machine } from '../machine-environment';
import { failedPrecondition, invalidArgument, TalosError, unimplemented } from '../api/talos-error';
import { imageKey } from './pull-image';
import type { ContainerdInstance } from '../../../generated/proto/talos/common/common';

/** The first minor in which `preserve` skips the etcd check, like `force`. */
const PRESERVE_SKIPS = 12;

export async function upgradeMachine(
  machine: Machine,
  { image, force, preserve, stage }: UpgradeRequest,
): Promise<void> {
  const version = requireInstaller(machine, image);
  if (machine.config === undefined && (force || preserve || stage)) {
    throw unimplemented('upgrade --preserve, --stage, and --force are not supported in maintenance mode');
  }
  const schematic = pullInstaller(machine.world, image);
  if (!force && !(preserve && machine.talosMinor >= PRESERVE_SKIPS)) {
    await requireHealthyEtcd(machine);
  }
  machine.leave(
    'upgrading',
    async () => {
      // A system that fails its first boot rolls back.
      const fault = whyNotRun(machine, version);
      if (fault !== undefined) {
        machine.log(`upgrade to ${version}: ${fault}`);
        return;
      }
      machine.record.installedVersion = version;
      machine.record.installedSchematic = schematic;
      machine.record.installedImage = image;
      machine.save();
    },
    () => machine.powerOnAgain(),
  );
}

function requireInstaller({ record }: Machine, image: string): string {
  const version = versionOfInstaller(image);
  if (version === undefined) {
    throw invalidArgument(
      `error validating installer image "${image}": not an installer with a version in its tag`,
    );
  }
  if (record.installedVersion === undefined) {
    throw failedPrecondition('Talos is not installed');
  }
  return version;
}

/**
 * LifecycleService upgrade: no etcd check and no pull. The new system starts at the next boot. An installer failure is not a
 * call error.
 */
export function writeTalos(
  machine: Machine,
  image: string,
  containerd: ContainerdInstance | undefined,
): { readonly messages: readonly string[]; readonly exitCode: number } {
  const target = requireInstaller(machine, image);
  if (!machine.images.has(imageKey(image, containerd))) {
    throw new TalosError(status.NOT_FOUND, `image "${image}": not found`);
  }
  const config = machine.world.files.readConfig(machine.record.ref);
  const fault = findInstallerFault({ host: machine.talosVersion, target, config });
  if (fault !== undefined) {
    return { messages: [fault], exitCode: 1 };
  }
  machine.record.written = { version: target, schematic: pullInstaller(machine.world, image), image };
  machine.save();
  return { messages: ['installation complete'], exitCode: 0 };
}

/** At power-on, boots the new system, or rolls back if it fails. */
export function bootWritten(machine: Machine): void {
  const { written } = machine.record;
  if (written === undefined) {
    return;
  }
  delete machine.record.written;
  if (machine.fault.kind === 'roll-back') {
    machine.log(`upgrade to ${written.version}: the new image failed to boot (injected fault)`);
  } else {
    machine.record.installedVersion = written.version;
    machine.record.installedSchematic = written.schematic;
    machine.record.installedImage = written.image;
  }
  machine.save();
}

function whyNotRun(machine: Machine, target: string): string | undefined {
  if (machine.fault.kind === 'roll-back') {
    return 'the new image failed to boot (injected fault)';
  }
  const config = machine.world.files.readConfig(machine.record.ref);
  return findInstallerFault({ host: machine.talosVersion, target, config });
}

async function requireHealthyEtcd(machine: Machine): Promise<void> {
  if (machine.config?.role !== 'controlplane') {
    return;
  }
  const refuse = (why: string): never => {
    throw new TalosError(status.UNKNOWN, `error validating etcd for upgrade: ${why}`);
  };
  const member = machine.etcd?.requireMember() ?? refuse('etcd is not running');
  const members = await member.listMembers();
  if (members.length === 2) {
    refuse('upgrading a member would make etcd lose its quorum: 2 members');
  }
  const unstarted = members.find((one) => one.name === '');
  if (unstarted !== undefined) {
    refuse('there is a member that has not been started');
  }
  const { world, config } = machine;
  const answering = world.controlPlanes(config, machine).filter((peer) => peer.etcd?.member !== undefined);
  if (answering.length + 1 < members.length) {
    refuse(`${members.length - answering.length - 1} of ${members.length} members are not healthy`);
  }
}
