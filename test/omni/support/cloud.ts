/**
 * The provider's infrastructure: a simulator in a network namespace of its own, behind an API that a test can stall. As
 * in Proxmox, a new machine gets the lowest free ID.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import type {
  MachineList,
  MachineView,
  PowerSwitch,
  PutMachineBody,
} from '../../../src/simulator/control-api/control-api-types';
import { until } from '../../e2e/support/installation';
import { callSimulator, CLOUD_URL, SIMULATOR_TOKEN } from '../../network/support/cloud';
import { eventually } from '../../network/support/eventually';
import { daemon, QUORATE, sh } from '../../network/support/hosts';

type Method = 'PUT' | 'DELETE';

const idIn = (url: string): number => Number(/^\/machines\/(\d+)$/.exec(url)?.[1]);

export class Cloud {
  readonly dir = '/run/tmp/cloud';
  /** Every machine that was ever created, by its path. */
  readonly created = new Map<string, PutMachineBody>();
  /** While it is set, creating a machine fails with this message. */
  refusal: string | undefined;
  /** While it is set, new workers are clones of a disk image with this Talos version, whatever was asked for. */
  diskImage: string | undefined;
  /** The simulator's path of the machine that has each ID now. */
  private readonly paths = new Map<number, string>();
  private stall: Method | undefined;

  async start(): Promise<void> {
    if (process.env['OMNI_TEST_PROVIDER'] === undefined) {
      throw new Error('This suite needs its own namespaces. Run it with: npm run test:omni');
    }
    await sh(`ip netns add machines
      ip link add wan up type veth peer eth0 netns machines
      ip address add ${QUORATE}/24 dev wan
      ip -n machines address add 192.0.2.2/24 dev eth0
      ip -n machines link set eth0 up
      ip -n machines link set lo up`);
    mkdirSync(this.dir);
    const main = [`${__dirname}/simulator-main.cjs`, this.dir, SIMULATOR_TOKEN, `http://${QUORATE}:8099/`];
    daemon(['ip', 'netns', 'exec', 'machines', process.execPath, ...main], `${this.dir}/simulator.log`);
    await until('the simulator runs', 180_000, () => existsSync(`${this.dir}/control.sock`) || undefined);
    const server = createServer((incoming, outgoing) => {
      this.respond(incoming).then(
        ([status, body]) => outgoing.writeHead(status, { 'content-type': 'application/json' }).end(body),
        () => outgoing.writeHead(502).end(),
      );
    });
    await once(server.listen(Number(new URL(CLOUD_URL).port), '127.0.0.1'), 'listening');
  }

  async machines(): Promise<readonly MachineView[]> {
    const [, body] = await callSimulator(this, 'GET', '/machines', '');
    return (JSON.parse(body) as MachineList).machines;
  }

  idOf(name: string): number | undefined {
    return [...this.paths].find(([, path]) => this.created.get(path)?.requestId === name)?.[0];
  }

  /** Deletes a machine behind the provider's back, which frees its ID. */
  async destroy(name: string): Promise<void> {
    await this.forward('DELETE', `/machines/${String(this.idOf(name))}`, '');
  }

  async switchPower(name: string, action: PowerSwitch): Promise<void> {
    const path = this.paths.get(this.idOf(name) ?? 0) ?? '';
    const [status] = await callSimulator(this, 'POST', `${path}/power`, JSON.stringify({ action }));
    expect(status).toBe(200);
  }

  /** Resolves when the next such call for a control-plane machine has taken effect. It never gets a response. */
  stallNext(method: Method): Promise<void> {
    this.stall = method;
    return eventually(async () => expect(this.stall).toBeUndefined());
  }

  private async respond(incoming: IncomingMessage): Promise<readonly [number, string]> {
    const { method = '', url = '' } = incoming;
    const body = await text(incoming);
    if (method === 'PUT' && this.refusal !== undefined) {
      return [507, this.refusal];
    }
    if (url === '/next-id') {
      return [200, String(this.reserveId())];
    }
    const path = this.pathOf(url);
    const response = await this.forward(method, url, method === 'PUT' ? this.withImage(body) : body);
    if (method === 'PUT') {
      this.created.set(path, JSON.parse(body) as PutMachineBody);
    }
    if (this.stall !== method || this.created.get(path)?.site === 'workers') {
      return response;
    }
    this.stall = undefined;
    return new Promise(() => undefined);
  }

  private withImage(body: string): string {
    const machine = JSON.parse(body) as PutMachineBody;
    return this.diskImage === undefined || machine.site !== 'workers'
      ? body
      : JSON.stringify({ ...machine, diskImage: true, talosVersion: this.diskImage });
  }

  private reserveId(): number {
    let id = 100;
    while (this.paths.has(id)) {
      id += 1;
    }
    this.paths.set(id, `/machines/vm-${randomUUID()}`);
    return id;
  }

  private pathOf(url: string): string {
    return this.paths.get(idIn(url)) ?? url;
  }

  private async forward(method: string, url: string, body: string): Promise<readonly [number, string]> {
    const response = await callSimulator(this, method, this.pathOf(url), method === 'DELETE' ? '' : body);
    if (method === 'DELETE') {
      this.paths.delete(idIn(url));
    }
    return response;
  }
}
