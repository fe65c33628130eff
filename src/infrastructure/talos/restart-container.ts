import { MachineServiceService } from '../../generated/proto/talos/machine/machine';
import { unary } from '../../platform/plumbing/grpc-unary';
import type { PodContainer } from '../../reconcile/ports/talos-machines';
import type { TalosConnection } from './connection/talos-connection';
import { containersOf, KUBERNETES, listContainers, RUNNING } from './probe/list-containers';

/** Talos only stops the container, within 10 seconds. The kubelet then starts another one. */
export async function restartContainer(
  connection: TalosConnection,
  { component, nodeName, id }: PodContainer,
  deadline: number,
): Promise<void> {
  const running = containersOf(await listContainers(connection, deadline), component, nodeName).find(
    (one) => one.status === RUNNING && one.id.endsWith(`:${id}`),
  );
  if (running !== undefined) {
    await unary(
      connection.machine,
      MachineServiceService.restart,
      { ...KUBERNETES, id: running.id },
      deadline,
    );
  }
}
