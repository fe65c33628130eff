/**
 * Brings another Talos onto a machine: up to 1.12 by one call that counts etcd's members, installs and reboots; later by a
 * service that only writes it, after which the machine runs on until somebody reboots it.
 */
import { DomainError } from '../../domain/shared/errors';
import { wantsStaging } from '../../domain/version/wants-staging';
import {
  MachineServiceService,
  RebootRequest_Mode,
  UpgradeRequest_RebootMode,
} from '../../generated/proto/talos/machine/machine';
import { NAMESPACES, pullFailure, pullImage } from './pull-image';
import { collect, unary, type TalosConnection } from './talos-connection';

/** Returns when the machine has taken the call, which it does after it pulled the image. */
export async function upgradeAtOnce(
  { machine }: TalosConnection,
  { observed, image }: { readonly observed: string; readonly image: string },
  deadline: number,
): Promise<void> {
  // Neither forced nor preserving: both skip Talos's own count of etcd's members. Data is kept from 1.8 on anyway.
  const request = {
    image,
    preserve: false,
    stage: wantsStaging(observed),
    force: false,
    rebootMode: UpgradeRequest_RebootMode.DEFAULT,
  };
  await unary(machine, MachineServiceService.upgrade, request, deadline);
}

/** @throws DomainError `INSTALLER_FAILED` when the installer ran and did not succeed: what runs is what ran before. */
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
  const told = await collect(connection.lifecycle.upgrade(request, { deadline }));
  const parts = told.flatMap(({ progress }) => progress?.response ?? []);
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
