/** Reads the end of a Kubernetes component's log through the Talos API. */
import { ContainerDriver, type Data } from '../../generated/proto/talos/common/common';
import type { LogSource } from '../../reconcile/ports/talos-machines';
import type { TalosConnection } from './talos-connection';

const TAIL_LINES = 30;
const MAX_BYTES = 256 * 1024;

export async function readLog(
  { machine }: TalosConnection,
  { component, nodeName, containerId }: LogSource,
  deadline: number,
): Promise<string> {
  const container = `kube-system/${component}-${nodeName}:${component}:${containerId ?? ''}`;
  const source =
    component === 'kubelet'
      ? { namespace: 'system', driver: ContainerDriver.CONTAINERD, id: component }
      : { namespace: 'k8s.io', driver: ContainerDriver.CRI, id: container };
  const stream = machine.logs({ ...source, follow: false, tailLines: TAIL_LINES }, { deadline });
  let log = Buffer.alloc(0);
  for await (const { bytes } of stream as AsyncIterable<Data>) {
    log = Buffer.concat([log, bytes]).subarray(-MAX_BYTES);
  }
  return log.toString('utf8');
}
