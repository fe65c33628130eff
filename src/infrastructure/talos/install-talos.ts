/**
 * Upgrades Talos. Up to 1.12, one call checks etcd, installs and reboots. Later versions only install, and need a separate
 * reboot.
 */
import { DomainError } from '../../domain/shared/errors';
import { LifecycleServiceService } from '../../generated/proto/talos/machine/lifecycle';
import {
  MachineServiceService,
  RebootRequest_Mode,
  UpgradeRequest_RebootMode,
} from '../../generated/proto/talos/machine/machine';
import { NAMESPACES, pullFailure, pullImage } from './pull-image';
import { collect, MESSAGE_BYTES, unary, type TalosConnection } from './connection/talos-connection';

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

/** @throws DomainError `INSTALLER_FAILED` if the installer failed. The running system is unchanged. */
export async function writeTalos(
  connection: TalosConnection,
  { observed, image }: { readonly observed: string; readonly image: string },
  deadline: number,
): Promise<void> {
  const pulled = await pullImage(connection, observed, { namespace: 'system', image }, deadline).catch(
    (error: unknown) => {
      throw pullFailure(error, image) ?? error;
    },
  );
  const request = { containerd: NAMESPACES.system, source: { imageName: pulled } };
  const responses = await collect(connection.lifecycle, LifecycleServiceService.upgrade, request, {
    deadline,
    maxBytes: MESSAGE_BYTES,
  });
  const parts = responses.flatMap(({ progress }) => progress?.response ?? []);
  const exitCode = parts.flatMap((part) => (part.$case === 'exitCode' ? [part.value] : [])).at(-1);
  if (exitCode !== 0) {
    const words = parts.flatMap((part) => (part.$case === 'message' ? [part.value] : [])).at(-1);
    const how = exitCode === undefined ? 'reported no exit code' : `exited with code ${exitCode}`;
    throw new DomainError('refused', 'INSTALLER_FAILED', `the installer ${how}: ${words ?? 'no output'}`);
  }
}

export async function reboot({ machine }: TalosConnection, deadline: number): Promise<void> {
  await unary(machine, MachineServiceService.reboot, { mode: RebootRequest_Mode.DEFAULT }, deadline);
}
