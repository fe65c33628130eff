import { X509Certificate, randomUUID } from 'node:crypto';
import { issueOwnCertificate } from '../../control-plane/render-component';
import { PUBLIC_FILE, servingChain } from '../../control-plane/serving-chain';
import { status, type Server } from '@grpc/grpc-js';
import { ContainerDriver } from '../../../generated/proto/talos/common/common';
import {
  MachineServiceService,
  type MachineServiceServer,
  type ServiceInfo,
  type Version,
} from '../../../generated/proto/talos/machine/machine';
import { applyConfiguration } from '../lifecycle/apply-configuration';
import { etcdCalls } from './etcd-calls';
import { reportServices } from '../machine-health';
import { listContainers, readKernelLog, readLog } from './read-log';
import { resetMachine } from '../lifecycle/reset-machine';
import { platformOf } from '../lifecycle/running-image';
import { serverStream, unary } from './serve-call';
import type { Machine } from '../machine-environment';
import { TalosError } from './talos-error';
import { pullImage } from '../lifecycle/pull-image';
import { statusEvents } from './status-events';
import { upgradeMachine } from '../lifecycle/upgrade-machine';
import { usageCalls } from './usage-calls';
import { flipDefaultSlot } from '../lifecycle/boot-slots';
import { kubeletCertificate } from '../../pki/certificates';

export function machineService(server: Server, machine: Machine): void {
  const implementation: MachineServiceServer = {
    ...etcdCalls(machine),
    ...usageCalls(machine),
    ...lifecycleCalls(machine),
    applyConfiguration: unary(machine, 'ApplyConfiguration', (request) =>
      applyConfiguration(machine, request),
    ),
    imagePull: unary(machine, 'ImagePull', async ({ reference, namespace }) => {
      await pullImage(machine, reference, { driver: ContainerDriver.CRI, namespace });
      return { messages: [{ metadata: undefined }] };
    }),
    metaWrite: unary(machine, 'MetaWrite', ({ key, value }) => {
      machine.record.meta = { ...machine.record.meta, [key]: value.toString() };
      machine.save();
      return {};
    }),
    read: serverStream(machine, 'Read', async ({ path }) => [
      { metadata: undefined, bytes: Buffer.from(await readFile(machine, path)) },
    ]),
    containers: unary(machine, 'Containers', ({ namespace }) => ({
      messages: [{ metadata: undefined, containers: listContainers(machine, namespace) }],
    })),
    restart: unary(machine, 'Restart', async ({ namespace, id }) => {
      const container = listContainers(machine, namespace).find((one) => one.id === id);
      if (container === undefined) {
        throw new TalosError(status.UNKNOWN, `container "${id}" not found`);
      }
      if (container.status === 'CONTAINER_RUNNING') {
        await machine.kube?.stopContainer(container.name);
      }
      return { messages: [{ metadata: undefined }] };
    }),
    logs: serverStream(machine, 'Logs', (request) => readLog(machine, request)),
    dmesg: serverStream(machine, 'Dmesg', async () => readKernelLog(machine)),
    events: serverStream(machine, 'Events', async ({ tailEvents }, _caller, gone) =>
      statusEvents(machine, tailEvents !== 0, gone),
    ),
    hostname: unary(machine, 'Hostname', () => ({
      messages: [{ metadata: undefined, hostname: machine.hostname }],
    })),
    serviceList: unary(machine, 'ServiceList', async () => ({
      messages: [{ metadata: undefined, services: (await reportServices(machine)).map(serviceInfo) }],
    })),
    serviceRestart: unary(machine, 'ServiceRestart', ({ id }) => {
      if (id !== 'kubelet') {
        throw new TalosError(status.UNKNOWN, `service "${id}" doesn't support restart operation via API`);
      }
      machine.changeKubernetes((kube, signal) => kube.restartKubelet(signal));
      return { messages: [{ metadata: undefined, resp: `Service "${id}" restarted successfully` }] };
    }),
    version: unary(machine, 'Version', () => ({ messages: [versionOf(machine)] })),
  };
  server.addService(MachineServiceService, implementation);
}

/** Serves only the files that Quorate reads. */
async function readFile(machine: Machine, path: string): Promise<string> {
  if (path === '/proc/sys/kernel/random/boot_id') {
    return `${machine.bootId}\n`;
  }
  const lifetimes = machine.kube?.lifetimes;
  if (path === '/proc/uptime') {
    return `${((lifetimes?.uptimeMs ?? 0) / 1000).toFixed(2)} 0.00\n`;
  }
  if (path === '/var/lib/kubelet/pki/kubelet.crt' && lifetimes !== undefined) {
    return (await kubeletCertificate(machine.hostname, lifetimes.certificateLeftMs)).certPem;
  }
  const content = path === PUBLIC_FILE ? await readPublicChain(machine) : undefined;
  if (content === undefined) {
    throw new TalosError(status.NOT_FOUND, `stat ${path}: no such file or directory`);
  }
  return content;
}

async function readPublicChain({ config, kube }: Machine): Promise<string | undefined> {
  if (kube?.backend?.readPodFile !== undefined) {
    return kube.backend.readPodFile(PUBLIC_FILE);
  }
  if (config?.role !== 'controlplane' || kube?.backend === undefined) {
    return undefined;
  }
  const own = await issueOwnCertificate(config);
  const chain = servingChain(config, own);
  return chain && `${own.certPem}\n${new X509Certificate(chain).toString()}`;
}

function lifecycleCalls(
  machine: Machine,
): Pick<MachineServiceServer, 'reboot' | 'rollback' | 'reset' | 'shutdown' | 'upgrade'> {
  const acted = (): { messages: { metadata: undefined; actorId: string }[] } => ({
    messages: [{ metadata: undefined, actorId: randomUUID() }],
  });
  return {
    reboot: unary(machine, 'Reboot', () => {
      requireStaying(machine);
      machine.reboot();
      return acted();
    }),
    rollback: unary(machine, 'Rollback', () => {
      if (!flipDefaultSlot(machine)) {
        throw new TalosError(status.UNKNOWN, 'previous UKI not found');
      }
      machine.reboot();
      return { messages: [{ metadata: undefined }] };
    }),
    shutdown: unary(machine, 'Shutdown', () => {
      requireStaying(machine);
      machine.leave(
        'shutting down',
        async () => undefined,
        () => {
          machine.record.power = 'off';
          machine.save();
        },
      );
      return acted();
    }),
    reset: unary(machine, 'Reset', (request) => {
      requireStaying(machine);
      resetMachine(machine, request);
      return acted();
    }),
    upgrade: unary(machine, 'Upgrade', async (request) => {
      requireStaying(machine);
      await upgradeMachine(machine, request);
      return { messages: [{ metadata: undefined, ack: 'Upgrade request received', actorId: randomUUID() }] };
    }),
  };
}

/** Talos would acknowledge the call and then ignore it, which has the same effect. */
function requireStaying(machine: Machine): void {
  if (machine.leaving) {
    throw new TalosError(status.FAILED_PRECONDITION, 'the machine is already shutting down');
  }
}

function serviceInfo(report: Awaited<ReturnType<typeof reportServices>>[number]): ServiceInfo {
  const health = {
    unknown: report.isUnchecked === true,
    healthy: report.healthy,
    lastMessage: report.message,
    lastChange: report.since,
  };
  const { since: ts = new Date(), message: msg, state } = report;
  const events = [{ msg, state, ts }];
  return { id: report.id, state: report.state, events: { events }, health };
}

function versionOf(machine: Machine): Version {
  return {
    metadata: undefined,
    version: {
      tag: `v${machine.talosVersion}`,
      sha: 'simulated',
      built: '',
      goVersion: 'simulated',
      os: 'linux',
      arch: 'amd64',
    },
    platform: { name: platformOf(machine), mode: 'metal' },
    features: { rbac: true },
  };
}
