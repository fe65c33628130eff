import type { MachineReading, Scrape } from '../../domain/monitoring/derive-sample';
import {
  ControlPlaneScraper,
  type ControlPlane,
  type ControlPlaneMachine,
  type ScrapedComponent,
} from '../../modules/monitoring/control-planes';
import {
  apiServerAt,
  ComponentConnection,
  controllerAt,
  etcdAt,
  requestMetrics,
  type ComponentTarget,
} from './component-request';
import type { ControlPlaneCredentials, PlaneCredentials } from './control-plane-credentials';
import { readApiServerCounters, readEtcdCounters } from './read-counters';
import { wholeLines } from './read-exposition';
import { mergeParts, readMachineUsage } from './read-machine-usage';
import { CallTimer } from '../talos/connection/call-timer';

/** The scrape timeout is shorter than the process's shutdown deadline. */
const SCRAPE_MS = 8_000;
/** An API server that is not ready lists its checks, in about 2 KB. */
const PROBE_BYTES = 64 * 1024;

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
    const signal = AbortSignal.timeout(this.timeoutMs);
    const readEtcd = async (): Promise<Partial<MachineReading>> => ({
      etcd: await readEtcdCounters((await requestMetrics(locate(machine, 'etcd', credentials), signal)).body),
    });
    const [api, rest] = await Promise.all([
      this.readApiServer(locate(machine, 'kube-apiserver', credentials), signal),
      mergeParts([readEtcd(), readMachineUsage(machine.talosEndpoint, credentials.talos, this.timeoutMs)]),
    ]);
    return { apiReady: false, ...api, ...rest };
  }

  /** The probe always opens a connection, as a new client would. The metrics then reuse it. */
  private async readApiServer(
    target: ComponentTarget,
    signal: AbortSignal,
  ): Promise<Partial<MachineReading>> {
    const connection = new ComponentConnection(target);
    const readCounters = async (): Promise<Partial<MachineReading>> => ({
      api: await readApiServerCounters((await connection.requestMetrics(signal)).body),
    });
    try {
      const first = await this.probe(connection);
      // A second attempt keeps a lost packet from counting as downtime.
      const [probed, counters] = await Promise.all([
        first ?? this.probe(connection),
        mergeParts([readCounters()]),
      ]);
      return { ...probed, ...counters };
    } finally {
      connection.destroy();
    }
  }

  /** Undefined without an answer. @throws WorkerLags */
  private probe(connection: ComponentConnection): Promise<MachineReading | undefined> {
    const timeoutMs = this.timeoutMs / 2;
    const ask = async (): Promise<MachineReading> => {
      const signal = AbortSignal.timeout(timeoutMs);
      const { status, body, certificate } = await connection.request({ path: '/readyz', signal });
      await skip(body).catch(() => undefined);
      return { apiReady: status === 200, certificateExpiresAt: Date.parse(certificate?.valid_to ?? '') };
    };
    return new CallTimer(timeoutMs).run(() => ask().catch(() => undefined));
  }
}

/** Reads a short body to its end, which frees its connection. A longer one ends the connection. */
async function skip(body: AsyncIterable<Buffer>): Promise<void> {
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > PROBE_BYTES) {
      return;
    }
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
