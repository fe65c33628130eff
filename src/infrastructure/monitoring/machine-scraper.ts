import type { MachineReading, Scrape } from '../../domain/monitoring/derive-sample';
import {
  ControlPlaneScraper,
  type ControlPlane,
  type ControlPlaneMachine,
  type ScrapedComponent,
} from '../../modules/monitoring/control-planes';
import { readAtMost } from '../../platform/plumbing/read-at-most';
import {
  apiServerAt,
  type ComponentConnection,
  controllerAt,
  etcdAt,
  requestMetrics,
  type ComponentTarget,
} from './component-request';
import type { ControlPlaneCredentials, PlaneCredentials } from './control-plane-credentials';
import { readApiServerCounters, readEtcdCounters } from './read-counters';
import { wholeLines } from './read-exposition';
import { mergeParts, readMachineUsage } from './read-machine-usage';
import { ScrapeConnections } from './scrape-connections';
import { CallTimer } from '../talos/connection/call-timer';

/** The scrape timeout is shorter than the process's shutdown deadline. */
const SCRAPE_MS = 8_000;
/** An API server that is not ready lists its checks, in about 2 KB. */
const PROBE_BYTES = 64 * 1024;

export class MachineScraper extends ControlPlaneScraper {
  private readonly connections = new WeakMap<PlaneCredentials, ScrapeConnections>();

  constructor(
    private readonly credentials: ControlPlaneCredentials,
    private readonly timeoutMs = SCRAPE_MS,
  ) {
    super();
  }

  /** One API server in turn gets a new connection, as a new client would. After a failure, all do in the next scrape. */
  async scrape(plane: ControlPlane): Promise<Scrape> {
    const credentials = await this.credentials.of(plane);
    const kept = this.connections.get(credentials) ?? new ScrapeConnections();
    this.connections.set(credentials, kept);
    const apiServers = plane.machines.map((machine) => locate(machine, 'kube-apiserver', credentials));
    const turn = kept.nextTurn(apiServers.length);
    apiServers.slice(turn, turn + 1).forEach((target) => kept.close(target));
    const at = Date.now();
    const readings = await Promise.all(
      plane.machines.map(
        async (machine) => [machine.hostname, await this.read(machine, credentials, kept)] as const,
      ),
    );
    if (readings.some(([, { apiReady }]) => !apiReady)) {
      apiServers.forEach((target) => kept.close(target));
    }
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

  private async read(
    machine: ControlPlaneMachine,
    credentials: PlaneCredentials,
    kept: ScrapeConnections,
  ): Promise<MachineReading> {
    const signal = AbortSignal.timeout(this.timeoutMs);
    const readEtcd = async (): Promise<Partial<MachineReading>> => {
      const { body } = await kept.to(locate(machine, 'etcd', credentials)).requestMetrics(signal);
      return { etcd: await readEtcdCounters(body) };
    };
    const [api, rest] = await Promise.all([
      this.readApiServer(kept.to(locate(machine, 'kube-apiserver', credentials)), signal),
      mergeParts([readEtcd(), readMachineUsage(machine.talosEndpoint, credentials.talos, this.timeoutMs)]),
    ]);
    return { apiReady: false, ...api, ...rest };
  }

  private async readApiServer(
    connection: ComponentConnection,
    signal: AbortSignal,
  ): Promise<Partial<MachineReading>> {
    const readCounters = async (): Promise<Partial<MachineReading>> => ({
      api: await readApiServerCounters((await connection.requestMetrics(signal)).body),
    });
    const first = await this.probe(connection);
    // A second attempt keeps a lost packet from counting as downtime.
    const [probed, counters] = await Promise.all([
      first ?? this.probe(connection),
      mergeParts([readCounters()]),
    ]);
    return { ...probed, ...counters };
  }

  /** Undefined without an answer. @throws WorkerLags */
  private probe(connection: ComponentConnection): Promise<MachineReading | undefined> {
    const timeoutMs = this.timeoutMs / 2;
    const ask = async (): Promise<MachineReading> => {
      const signal = AbortSignal.timeout(timeoutMs);
      const { status, body, certificate } = await connection.request({ path: '/readyz', signal });
      await readAtMost(body, PROBE_BYTES).catch(() => undefined);
      return { apiReady: status === 200, certificateExpiresAt: Date.parse(certificate?.valid_to ?? '') };
    };
    return new CallTimer(timeoutMs).run(() => ask().catch(() => undefined));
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
