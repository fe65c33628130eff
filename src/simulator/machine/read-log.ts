import { status } from '@grpc/grpc-js';
import type { LogsRequest } from '../../generated/proto/talos/machine/machine';
import { reportServices } from './machine-health';
import type { Machine } from './machine-world';
import { TalosError } from './talos-error';

export async function readLog(
  machine: Machine,
  { namespace, id, tailLines }: LogsRequest,
): Promise<readonly string[]> {
  if (namespace === 'k8s.io' && id !== 'kubelet') {
    const [pod, name = '', containerId = ''] = id.split(':');
    if (
      machine.kube?.hasContainer(name, containerId) !== true ||
      pod !== `kube-system/${name}-${machine.hostname}`
    ) {
      throw new TalosError(status.UNKNOWN, `container "${id}" not found`);
    }
    const lines = machine.kube.logs(name);
    return tailLines < 0 ? lines : lines.slice(Math.max(0, lines.length - tailLines));
  }
  const service = (await reportServices(machine)).find((one) => one.id === id);
  if (service === undefined) {
    throw new TalosError(status.NOT_FOUND, `log "${id}" was not registered`);
  }
  return [`${id} is ${service.state}, and writes no log: this machine is simulated`];
}
