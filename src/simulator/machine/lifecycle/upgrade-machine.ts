import { status } from '@grpc/grpc-js';
import type { UpgradeRequest } from '../../../generated/proto/talos/machine/machine';
import { findInstallerFault, versionOfInstaller } from '../../config/check-installer';
import { installToOtherSlot } from './boot-slots';
import { pullInstaller } from './pull-installer';
import type { Machine } from '../machine-environment';
import { failedPrecondition, invalidArgument, TalosError, unimplemented } from '../api/talos-error';
import { imageKey } from './pull-image';
import { ContainerDriver, type ContainerdInstance } from '../../../generated/proto/talos/common/common';
import { enforcesSelinux } from '../machine-record';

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
      const fault = whyInstallerFails(machine, version);
      if (fault === undefined) {
        installToOtherSlot(machine, { version, schematic, image });
      } else {
        machine.log(`upgrade to ${version}: ${fault}`);
      }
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
  if (enforcesSelinux(machine.record) && containerd?.driver === ContainerDriver.CRI) {
    return { messages: ['permission denied'], exitCode: 1 };
  }
  const fault = whyInstallerFails(machine, target);
  if (fault !== undefined) {
    return { messages: [fault], exitCode: 1 };
  }
  installToOtherSlot(machine, { version: target, schematic: pullInstaller(machine.world, image), image });
  return { messages: ['writing /boot/grub/grub.cfg to disk\n', 'installation complete'], exitCode: 0 };
}

function whyInstallerFails(machine: Machine, target: string): string | undefined {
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
