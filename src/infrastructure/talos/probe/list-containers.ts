/** Lists a machine's Kubernetes containers. They come from the container runtime, so they are never stale. */
import { AUTOSCALER } from '../../../domain/autoscaling/autoscaler-pod';
import { ContainerDriver } from '../../../generated/proto/talos/common/common';
import { MachineServiceService, type ContainerInfo } from '../../../generated/proto/talos/machine/machine';
import { unary } from '../../../platform/plumbing/grpc-unary';
import type { TalosConnection } from '../connection/talos-connection';

export const KUBERNETES = { namespace: 'k8s.io', driver: ContainerDriver.CRI };
export const RUNNING = 'CONTAINER_RUNNING';

export async function listContainers(
  { machine }: TalosConnection,
  deadline: number,
): Promise<readonly ContainerInfo[]> {
  const { messages } = await unary(machine, MachineServiceService.containers, KUBERNETES, deadline);
  return messages.flatMap(({ containers }) => containers);
}

/** Selects the containers of one static pod. Their IDs end with the first 12 characters of the runtime's ID. */
const podOf = (component: string): string =>
  component === AUTOSCALER.container ? AUTOSCALER.name : component;

export const containersOf = (
  all: readonly ContainerInfo[],
  component: string,
  nodeName: string,
): readonly ContainerInfo[] =>
  all.filter(({ id }) => id.startsWith(`kube-system/${podOf(component)}-${nodeName}:${component}:`));
