/**
 * Upgrades Talos. Up to 1.12, one call checks etcd, installs and reboots. Later versions only install, and need a separate
 * reboot.
 */
import { status } from '@grpc/grpc-js';
import { DomainError } from '../../domain/shared/errors';
import { LifecycleServiceService } from '../../generated/proto/talos/machine/lifecycle';
import {
  MachineServiceService,
  RebootRequest_Mode,
  UpgradeRequest_RebootMode,
} from '../../generated/proto/talos/machine/machine';
import { unary } from '../../platform/plumbing/grpc-unary';
import type { TalosUpgrade } from '../../reconcile/ports/talos-machines';
import { isServiceError } from './connection/call-failures';
import { bootId } from './probe/gather-machine-facts';
import { NAMESPACES, pullFailure, pullImage } from './pull-image';
import { collect, MESSAGE_BYTES, type TalosConnection } from './connection/talos-connection';
import type { ImageStore } from '../../domain/machines/installer-store';

/** Returns once the machine has pulled the image and accepted the call. */
export async function upgradeAtOnce(
  { machine }: TalosConnection,
  { image, stage }: { readonly image: string; readonly stage: boolean },
  deadline: number,
): Promise<void> {
  // Neither `force` nor `preserve`: both skip Talos's etcd check. Data is always kept since 1.8.
  const request = {
    image,
    preserve: false,
    stage,
    force: false,
    rebootMode: UpgradeRequest_RebootMode.DEFAULT,
  };
  await unary(machine, MachineServiceService.upgrade, request, deadline);
}

/**
 * What the installer prints just before it changes the default boot entry, under GRUB and under systemd-boot. Its exit
 * code does not tell how far it came, and no Talos API shows the default entry.
 */
const SWITCHES_SLOTS = /grub\.cfg to disk|updating EFI variables/;

/** Talos answers with these only before it starts the installer. */
const NOT_STARTED: readonly status[] = [
  status.INVALID_ARGUMENT,
  status.PERMISSION_DENIED,
  status.UNIMPLEMENTED,
];

/**
 * Runs the installer, unless one has run in this boot.
 * @throws DomainError `INSTALLER_FAILED` if the installer failed. The machine keeps running.
 */
export async function writeTalos(
  connection: TalosConnection,
  {
    observed,
    image,
    installer,
    imageStore,
  }: Pick<TalosUpgrade, 'observed' | 'image' | 'installer' | 'imageStore'>,
  deadline: number,
): Promise<void> {
  const boot = (await bootId(connection, deadline)).bootId;
  if (boot === undefined) {
    throw new DomainError('refused', 'MACHINE_REFUSED', 'the machine reports no boot ID');
  }
  if (installer.hasRun(boot)) {
    return;
  }
  const pulled = await pullImage(connection, observed, { namespace: imageStore, image }, deadline).catch(
    (error: unknown) => {
      throw pullFailure(error, image) ?? error;
    },
  );
  const end = await installer.begin(boot);
  const { exitCode, output } = await runInstaller(connection, pulled, imageStore, deadline).catch(
    async (error: unknown) => {
      if (isServiceError(error) && NOT_STARTED.includes(error.code)) {
        await end('unchanged');
      }
      throw error;
    },
  );
  if (exitCode === 0) {
    return end('finished');
  }
  if (exitCode !== undefined) {
    // Talos cuts the output into pieces of a fixed size.
    await end(SWITCHES_SLOTS.test(output.join('')) ? 'failed' : 'unchanged');
  }
  const how = exitCode === undefined ? 'reported no exit code' : `exited with code ${exitCode}`;
  throw new DomainError(
    'refused',
    'INSTALLER_FAILED',
    `the installer ${how}: ${output.at(-1) ?? 'no output'}`,
  );
}

async function runInstaller(
  { lifecycle }: TalosConnection,
  imageName: string,
  imageStore: ImageStore,
  deadline: number,
): Promise<{ readonly exitCode: number | undefined; readonly output: readonly string[] }> {
  const request = { containerd: NAMESPACES[imageStore], source: { imageName } };
  const responses = await collect(lifecycle, LifecycleServiceService.upgrade, request, {
    deadline,
    maxBytes: MESSAGE_BYTES,
  });
  const parts = responses.flatMap(({ progress }) => progress?.response ?? []);
  return {
    exitCode: parts.flatMap((part) => (part.$case === 'exitCode' ? [part.value] : [])).at(-1),
    output: parts.flatMap((part) => (part.$case === 'message' ? [part.value] : [])),
  };
}

export async function reboot({ machine }: TalosConnection, deadline: number): Promise<void> {
  await unary(machine, MachineServiceService.reboot, { mode: RebootRequest_Mode.DEFAULT }, deadline);
}
