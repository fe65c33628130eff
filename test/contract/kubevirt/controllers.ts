/** A stand-in for the controllers of KubeVirt and CDI. Each guest is a simulated Talos machine on its own loopback address. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Condition, Resource } from '../../../src/agent/providers/kubevirt/resources';
import { fieldAt } from '../../../src/simulator/kubernetes/kube-object';
import type { SimulatedDataCenter } from '../../../src/simulator/simulated-data-center';
import { TALOS_VERSION } from '../../support/simulated-cloud';
import type { HostCluster } from '../helm/host-cluster';

export const NAMESPACE = 'machines';
export const MACHINES = `/apis/kubevirt.io/v1/namespaces/${NAMESPACE}/virtualmachines`;
export const INSTANCES = `/apis/kubevirt.io/v1/namespaces/${NAMESPACE}/virtualmachineinstances`;
export const VOLUMES = `/apis/cdi.kubevirt.io/v1beta1/namespaces/${NAMESPACE}/datavolumes`;

const FAILED_IMPORT = {
  phase: 'ImportInProgress',
  restartCount: 1,
  conditions: [{ type: 'Running', status: 'False', reason: 'Error', message: 'got 404' }],
};

export class Controllers {
  keepsAddresses = true;
  /** While set, no instance stops. */
  isHostLost = false;
  /** While set, no instance starts, and machines have this condition. */
  obstacle: Condition | undefined;
  private running = true;
  private readonly guests = new Map<string, { address: string; server: Server }>();
  private readonly loop: Promise<void>;

  constructor(
    private readonly cluster: HostCluster,
    private readonly cloud: SimulatedDataCenter,
  ) {
    this.loop = this.run();
  }

  async stop(): Promise<void> {
    this.running = false;
    await this.loop;
    this.guests.forEach(({ server }) => server.close());
    await this.cloud.stop();
  }

  private async run(): Promise<void> {
    while (this.running) {
      // Writes can conflict with the provider's; the next round repeats them.
      await this.reconcile().catch(() => undefined);
      await sleep(100);
    }
  }

  private async reconcile(): Promise<void> {
    const { admin } = this.cluster.server;
    const machines = await this.cluster.items<Resource>(MACHINES);
    const instances = (await this.cluster.items<Resource>(INSTANCES)).map(({ metadata }) => metadata.name);
    for (const name of this.isHostLost ? [] : instances) {
      if (!machines.some(({ metadata, spec }) => metadata.name === name && spec?.runStrategy === 'Always')) {
        await this.cloud.switchPower(name, 'off');
        await admin.call('DELETE', `${INSTANCES}/${name}`);
      }
    }
    for (const machine of machines) {
      const { name } = machine.metadata;
      const status = instances.includes(name) ? { printableStatus: 'Running' } : await this.start(machine);
      if (status.printableStatus !== machine.status?.printableStatus) {
        await admin.call('PUT', `${MACHINES}/${name}`, { ...machine, status });
      }
    }
  }

  private async start(machine: Resource): Promise<NonNullable<Resource['status']>> {
    const { admin } = this.cluster.server;
    const { name } = machine.metadata;
    if (machine.spec?.runStrategy !== 'Always') {
      return { printableStatus: 'Stopped' };
    }
    if (this.obstacle !== undefined) {
      return { printableStatus: 'Starting', conditions: [this.obstacle] };
    }
    const image = await admin.call('GET', `${VOLUMES}/${name}-iso`);
    if (
      !/\/image\/\w{64}\/v1\.[\d.]+\/\w+-amd64\.iso$/.test(String(fieldAt(image, 'spec.source.http.url')))
    ) {
      await admin.call('PUT', `${VOLUMES}/${name}-iso`, { ...image, status: FAILED_IMPORT });
      return { printableStatus: 'DataVolumeError' };
    }
    const template = fieldAt(machine, 'spec.template') as { metadata: object; spec: object };
    const disks = fieldAt(template, 'spec.domain.devices.disks') as { serial?: string }[];
    const hasDataDisk = disks.some(({ serial }) => serial === 'quorate-data');
    const ipAddress = await this.boot(
      name,
      String(fieldAt(template, 'spec.domain.firmware.uuid')),
      hasDataDisk,
    );
    await admin.call('POST', INSTANCES, {
      apiVersion: 'kubevirt.io/v1',
      kind: 'VirtualMachineInstance',
      metadata: { ...template.metadata, name },
      spec: template.spec,
      status: { phase: 'Running', nodeName: 'host-1', interfaces: [{ name: 'default', ipAddress }] },
    });
    return { printableStatus: 'Running' };
  }

  private async boot(name: string, machineId: string, hasDataDisk: boolean): Promise<string> {
    const { machine } = await this.cloud.put(name, {
      machineId,
      talosVersion: TALOS_VERSION,
      ...(hasDataDisk && { dataDiskBytes: 2 ** 30 }),
    });
    await this.cloud.switchPower(name, 'on');
    const known = this.guests.get(name);
    if (known !== undefined && this.keepsAddresses) {
      return known.address;
    }
    known?.server.close();
    const port = Number(machine.talosEndpoint.split(':')[1]);
    const server = createServer((socket) =>
      pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined),
    );
    const address = `127.${randomInt(1, 255)}.${randomInt(255)}.${randomInt(1, 255)}`;
    await once(server.listen(50_000, address), 'listening');
    this.guests.set(name, { address, server });
    return address;
  }
}
