import { ContainerDriver, type Data } from '../../generated/proto/talos/common/common';
import type { LogSource } from '../../reconcile/ports/talos-machines';
import type { TalosConnection } from './talos-connection';

const TAIL_LINES = 30;
const MAX_BYTES = 512 * 1024;

export async function readLog(
  { machine }: TalosConnection,
  { component, nodeName, containerId }: LogSource,
  deadline: number,
  tailLines = TAIL_LINES,
): Promise<string> {
  const container = `kube-system/${component}-${nodeName}:${component}:${containerId ?? ''}`;
  const source =
    component === 'kubelet'
      ? { namespace: 'system', driver: ContainerDriver.CONTAINERD, id: component }
      : { namespace: 'k8s.io', driver: ContainerDriver.CRI, id: container };
  const stream = machine.logs({ ...source, follow: false, tailLines }, { deadline });
  let parts: Uint8Array[] = [];
  let size = 0;
  const tail = (): Buffer => Buffer.concat(parts).subarray(-MAX_BYTES);
  for await (const { bytes } of stream as AsyncIterable<Data>) {
    parts.push(bytes);
    size += bytes.length;
    if (size > 2 * MAX_BYTES) {
      [parts, size] = [[tail()], MAX_BYTES];
    }
  }
  return tail().toString('utf8');
}
