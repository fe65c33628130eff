/** machine.ImageService and machine.LifecycleService (Talos 1.13): pull, install and reboot are separate calls. */
import type { Server } from '@grpc/grpc-js';
import {
  ImageServiceService,
  LifecycleServiceService,
  type ImageServicePullRequest,
  type ImageServicePullResponse,
  type LifecycleServiceUpgradeRequest,
  type LifecycleServiceUpgradeResponse,
} from '../../../generated/proto/talos/machine/lifecycle';
import { pullImage } from '../lifecycle/pull-image';
import { serverStream } from './serve-call';
import type { Machine } from '../machine-environment';
import { unimplemented } from './talos-error';
import { writeTalos } from '../lifecycle/upgrade-machine';

const SINCE = 13;

export function lifecycleService(server: Server, machine: Machine): void {
  const requireNewTalos = (service: string): void => {
    if (machine.talosMinor < SINCE) {
      throw unimplemented(`unknown service machine.${service}`);
    }
  };
  server.addService(ImageServiceService, {
    pull: serverStream(
      machine,
      'Pull',
      async ({ imageRef, containerd }: ImageServicePullRequest): Promise<ImageServicePullResponse[]> => {
        requireNewTalos('ImageService');
        await pullImage(machine, imageRef, containerd);
        return [{ response: { $case: 'name', value: imageRef } }];
      },
    ),
  });
  server.addService(LifecycleServiceService, {
    upgrade: serverStream(
      machine,
      'Upgrade',
      async ({
        source,
        containerd,
      }: LifecycleServiceUpgradeRequest): Promise<LifecycleServiceUpgradeResponse[]> => {
        requireNewTalos('LifecycleService');
        const { messages, exitCode } = writeTalos(machine, source?.imageName ?? '', containerd);
        return [
          ...messages.map((value) => ({ progress: { response: { $case: 'message', value } as const } })),
          { progress: { response: { $case: 'exitCode', value: exitCode } } },
        ];
      },
    ),
  });
}
