import { Readable } from 'node:stream';
import type { MachineReading, Scrape } from '../../domain/monitoring/derive-sample';
import {
  ControlPlaneScraper,
  type ControlPlane,
  type ControlPlaneMachine,
  type ScrapedComponent,
} from '../../modules/monitoring/control-planes';
import {
  apiServerAt,
  controllerAt,
  etcdAt,
  requestComponent,
  requestMetrics,
  type ComponentTarget,
} from './component-request';
import type { ControlPlaneCredentials, PlaneCredentials } from './control-plane-credentials';
import { readApiServerCounters, readEtcdCounters } from './read-counters';
import { wholeLines } from './read-exposition';
import { mergeParts, readMachineUsage } from './read-machine-usage';

/** The scrape timeout is shorter than the process's shutdown deadline. */
const SCRAPE_MS = 8_000;

export class MachineScraper extends ControlPlaneScraper {
  constructor(
    private readonly credentials: ControlPlaneCredentials,
    private readonly timeoutMs = SCRAPE_MS,
  ) {
    super();
  }

  async scrape(plane: ControlPlane): Promise<Scrape> {
    const credentials = await this.credentials.of(plane);
    const at = Date.now();
    const readings = await Promise.all(
      plane.machines.map(
        async (machine) => [machine.hostname, await this.read(machine, credentials)] as const,
      ),
    );
    return { at, caExpiresAt: credentials.caExpiresAt, machines: Object.fromEntries(readings) };
  }

  async openMetrics(
    plane: ControlPlane,
    machine: ControlPlaneMachine,
    component: ScrapedComponent,
    signal: AbortSignal,
  ): Promise<AsyncIterable<string>> {
    const target = locate(machine, component, await this.credentials.of(plane));
    return wholeLines((await requestMetrics(target, signal)).body);
  }

  private async read(machine: ControlPlaneMachine, credentials: PlaneCredentials): Promise<MachineReading> {
    const metricsOf = async (component: ScrapedComponent): Promise<Readable> =>
      (await requestMetrics(locate(machine, component, credentials), AbortSignal.timeout(this.timeoutMs)))
        .body;
    const apiServer = locate(machine, 'kube-apiserver', credentials);
    const parts = await mergeParts([
      // A second attempt keeps a lost packet, or a pause of this process, from counting as downtime.
      this.probe(apiServer).catch(() => this.probe(apiServer)),
      metricsOf('kube-apiserver').then(async (body) => ({ api: await readApiServerCounters(body) })),
      metricsOf('etcd').then(async (body) => ({ etcd: await readEtcdCounters(body) })),
      readMachineUsage(machine.talosEndpoint, credentials.talos, Date.now() + this.timeoutMs),
    ]);
    return { apiReady: false, ...parts };
  }

  private async probe(apiServer: ComponentTarget): Promise<MachineReading> {
    const signal = AbortSignal.timeout(this.timeoutMs / 2);
    const { status, body, certificate } = await requestComponent(apiServer, {
      path: '/readyz',
      signal,
    });
    body.destroy();
    return { apiReady: status === 200, certificateExpiresAt: Date.parse(certificate?.valid_to ?? '') };
  }
}

function locate(
  machine: ControlPlaneMachine,
  component: ScrapedComponent,
  { etcd, kubernetes }: PlaneCredentials,
): ComponentTarget {
  switch (component) {
    case 'etcd':
      return etcdAt(machine.talosEndpoint, machine, etcd);
    case 'kube-apiserver':
      return apiServerAt(machine.kubernetesEndpoint, kubernetes);
    case 'kube-controller-manager':
    case 'kube-scheduler':
      return controllerAt(machine.talosEndpoint, component, kubernetes);
  }
}
