import { DomainError } from '../../domain/shared/errors';
import { ContainerDriver, type Data } from '../../generated/proto/talos/common/common';
import type { LogSource } from '../../reconcile/ports/talos-machines';
import { containersOf, KUBERNETES, listContainers, RUNNING } from './probe/list-containers';
import type { TalosConnection } from './connection/talos-connection';

const TAIL_LINES = 30;
const MAX_BYTES = 512 * 1024;

export async function readLog(
  connection: TalosConnection,
  { component, nodeName }: LogSource,
  deadline: number,
  tailLines = TAIL_LINES,
): Promise<string> {
  const source =
    component === 'kubelet'
      ? { namespace: 'system', driver: ContainerDriver.CONTAINERD, id: component }
      : { ...KUBERNETES, id: await findContainer(connection, { component, nodeName }, deadline) };
  const stream = connection.machine.logs({ ...source, follow: false, tailLines }, { deadline });
  let parts: Uint8Array[] = [];
  let size = 0;
  const tail = (): Buffer => Buffer.concat(parts).subarray(-MAX_BYTES);
  for await (const { bytes } of stream as AsyncIterable<Data>) {
    parts.push(bytes);
    size += bytes.length;
    if (size > 2 * MAX_BYTES) {
      parts = [tail()];
      size = MAX_BYTES;
    }
  }
  return tail().toString('utf8');
}

/**
 * Finds a component's running container, or else one that exited in its current pod. Without an ID, Talos would pick
 * any container of that name. The ID comes from the container runtime, because pod statuses can be stale.
 */
async function findContainer(
  connection: TalosConnection,
  { component, nodeName }: LogSource,
  deadline: number,
): Promise<string> {
  const own = containersOf(await listContainers(connection, deadline), component, nodeName);
  const current =
    own.find(({ status }) => status === RUNNING) ?? own.find(({ status }) => status === 'CONTAINER_EXITED');
  if (current === undefined) {
    throw new DomainError('refused', 'MACHINE_REFUSED', `${component} has not started`);
  }
  return current.id;
}
