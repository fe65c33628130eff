/** Pulls an image on a machine: by MachineService up to Talos 1.12, by ImageService later. */
import { status } from '@grpc/grpc-js';
import { DomainError } from '../../domain/shared/errors';
import { ContainerDriver, ContainerdNamespace } from '../../generated/proto/talos/common/common';
import { ImageServiceService } from '../../generated/proto/talos/machine/lifecycle';
import { MachineServiceService } from '../../generated/proto/talos/machine/machine';
import { unary } from '../../platform/plumbing/grpc-unary';
import { isServiceError, messageOf } from './connection/call-failures';
import { collect, MESSAGE_BYTES, type TalosConnection } from './connection/talos-connection';
import { talosHas } from '../../domain/versions/talos-capabilities';

const ON_DISK = { driver: ContainerDriver.CRI, namespace: ContainerdNamespace.NS_SYSTEM } as const;

export const NAMESPACES = {
  memory: { driver: ContainerDriver.CONTAINERD, namespace: ContainerdNamespace.NS_SYSTEM },
  disk: ON_DISK,
  kubelet: ON_DISK,
  cri: { driver: ContainerDriver.CRI, namespace: ContainerdNamespace.NS_CRI },
} as const;

/** Returns the image's name on the machine. */
export async function pullImage(
  { machine, images }: TalosConnection,
  talosVersion: string,
  { namespace, image }: { readonly namespace: keyof typeof NAMESPACES; readonly image: string },
  deadline: number,
): Promise<string> {
  const containerd = NAMESPACES[namespace];
  if (!talosHas('lifecycleService', talosVersion)) {
    const request = { namespace: containerd.namespace, reference: image };
    await unary(machine, MachineServiceService.imagePull, request, deadline);
    return image;
  }
  const parts = await collect(
    images,
    ImageServiceService.pull,
    { containerd, imageRef: image },
    { deadline, maxBytes: MESSAGE_BYTES },
  );
  const names = parts.flatMap(({ response }) => (response?.$case === 'name' ? [response.value] : []));
  return names.at(-1) ?? image;
}

/** Distinguishes a registry failure from an unreachable machine. */
export function pullFailure(error: unknown, image: string): DomainError | undefined {
  const isAnswer =
    isServiceError(error) &&
    [status.NOT_FOUND, status.UNKNOWN, status.INVALID_ARGUMENT, status.INTERNAL].includes(error.code);
  return isAnswer
    ? new DomainError('refused', 'IMAGE_UNAVAILABLE', `${image} cannot be pulled: ${messageOf(error)}`, {
        cause: error,
      })
    : undefined;
}
