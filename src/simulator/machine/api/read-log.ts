/** Service logs, container logs and the kernel log, in several messages as Talos sends them. */
import { status } from '@grpc/grpc-js';
import type { Data } from '../../../generated/proto/talos/common/common';
import type { ContainerInfo, LogsRequest } from '../../../generated/proto/talos/machine/machine';
import { reportServices } from '../machine-health';
import type { Machine } from '../machine-environment';
import { TalosError } from './talos-error';

/** Talos reads a log file in chunks of this size, wherever its lines end. */
const CHUNK_BYTES = 1024;

const toMessage = (text: string): Data => ({ metadata: undefined, bytes: Buffer.from(`${text}\n`) });

export async function readLog(machine: Machine, { namespace, id, tailLines }: LogsRequest): Promise<Data[]> {
  const tail = (lines: readonly string[]): readonly string[] =>
    tailLines < 0 ? lines : lines.slice(Math.max(0, lines.length - tailLines));
  if (namespace !== 'k8s.io' || id === 'kubelet') {
    return tail(await serviceLog(machine, id)).map(toMessage);
  }
  const file = Buffer.concat(tail(containerLog(machine, id)).map((line) => toMessage(line).bytes));
  return Array.from({ length: Math.ceil(file.length / CHUNK_BYTES) }, (_, index) => ({
    metadata: undefined,
    bytes: file.subarray(index * CHUNK_BYTES, (index + 1) * CHUNK_BYTES),
  }));
}

async function serviceLog(machine: Machine, id: string): Promise<readonly string[]> {
  const service = (await reportServices(machine)).find((one) => one.id === id);
  if (service === undefined) {
    throw new TalosError(status.NOT_FOUND, `log "${id}" was not registered`);
  }
  return [
    `${id} is ${service.state}`,
    `${id} is ${service.healthy ? 'healthy' : `not healthy: ${service.message}`}`,
    `${id} writes no log: this machine is simulated`,
  ];
}

/** Without a container ID, Talos picks any container of that name, exited or not. This picks the oldest. */
function containerLog({ kube, hostname }: Machine, id: string): readonly string[] {
  const [pod, name = '', containerId = ''] = id.split(':');
  const container = kube?.containers().find((one) => one.name === name && one.id.includes(containerId));
  if (container === undefined || pod !== `kube-system/${name}-${hostname}`) {
    throw new TalosError(status.UNKNOWN, `container "${id}" not found`);
  }
  return container.lines;
}

/** Talos lists the containers of current pods, exited ones included. */
export function listContainers({ kube, hostname }: Machine, namespace: string): ContainerInfo[] {
  const containers = namespace === 'k8s.io' ? (kube?.containers() ?? []) : [];
  return containers
    .filter(({ isOfReplacedPod }) => isOfReplacedPod !== true)
    .map(({ id, name, image, isRunning }) => {
      const podId = `kube-system/${name}-${hostname}`;
      const state = isRunning ? 'CONTAINER_RUNNING' : 'CONTAINER_EXITED';
      return { namespace, id: `${podId}:${name}:${id.slice(0, 12)}`, image, status: state, podId, name };
    });
}

/** Talos sends one message for each kernel record. */
export function readKernelLog({ talosVersion, bootId, kernelLog }: Machine): Data[] {
  const banner = [
    `Talos v${talosVersion}`,
    `boot ID ${bootId}`,
    'no kernel runs here: this machine is simulated',
  ];
  return [...banner.map((text) => ({ at: kernelLog.bootedAt, text })), ...kernelLog.records].map(
    ({ at, text }) => toMessage(`kern:    info: [${at.toISOString()}]: ${text}`),
  );
}
