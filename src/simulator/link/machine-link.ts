/** A machine's SideroLink tunnel for one boot. It takes over the network namespace, unless the simulator shares it. */
import type { Client } from '@grpc/grpc-js';
import path from 'node:path';
import { ProvisionServiceService, type ProvisionResponse } from '../../generated/proto/talos/link/link';
import { givenRoots, trusting } from '../config/trusted-roots';
import type { Machine } from '../machine/machine-environment';
import { pause } from '../machine/notifier';
import { forwardPort, LoopbackRoutes } from './forward-port';
import { startGrpcTransport } from './grpc-transport';
import { callOnce, dial, retry } from './link-calls';
import { sendReports } from './link-reports';
import { bootsLinked, endpointUrl, linkSetting } from './link-settings';
import { WireGuardInterface } from './wireguard-interface';

const META_UUID_OVERRIDE = 0x0f;
const META_UNIQUE_TOKEN = 0x10;
/** Talos's intervals for checking the tunnel and for declaring its peer down. */
const CHECK_MS = 30_000;
const PEER_DOWN_MS = 275_000;
const INPUT_POLL_MS = 250;

export class MachineLink {
  private readonly device: WireGuardInterface;
  readonly addresses = new Set<string>();
  private readonly routes = new LoopbackRoutes();
  private transport = new AbortController();
  private publicKey = '';
  private provisionedWith = '';

  private constructor(private readonly machine: Machine) {
    // The port is a number that no other machine has.
    this.device = new WireGuardInterface(machine.world.sharesLink ? machine.record.ports.talos : undefined);
  }

  /** Returns undefined if the machine was booted without `siderolink.api`. */
  static of(machine: Machine): MachineLink | undefined {
    return bootsLinked(machine.record) ? new MachineLink(machine) : undefined;
  }

  /** Resolves once the machine has its tunnel address, which can be before the first handshake. */
  async start(): Promise<void> {
    const { machine } = this;
    const { record, world, alive } = machine;
    // META is a partition of the system disk.
    if (record.installedVersion === undefined) {
      delete record.meta;
    }
    this.publicKey = await this.device.start(path.join(world.files.dir(record.ref), 'wireguard.key'), alive);
    await retry(machine, 'siderolink', () => this.provision(alive));
    // These tasks reject only when the machine goes down.
    Promise.all([retry(machine, 'siderolink', () => this.maintain(alive)), sendReports(machine)]).catch(
      () => undefined,
    );
  }

  async stop(): Promise<void> {
    await this.device.stop();
    this.transport.abort();
  }

  /** Returns the URL to dial for a service in the tunnel. In a shared namespace, the source address selects the tunnel. */
  async route(service: URL): Promise<URL> {
    const { world, alive } = this.machine;
    if (!world.sharesLink) {
      return service;
    }
    const [localAddress] = this.addresses;
    const to = { host: service.hostname.replace(/[[\]]/g, ''), port: Number(service.port), localAddress };
    return new URL(`${service.protocol}//127.0.0.1:${await this.routes.portFor(to, alive)}`);
  }

  private inputs(): { api: string; nodeUuid: string; nodeUniqueToken: string } {
    const { meta = {}, machineId } = this.machine.record;
    return {
      api: linkSetting(this.machine, 'api') ?? '',
      nodeUuid: meta[META_UUID_OVERRIDE] ?? machineId,
      nodeUniqueToken: meta[META_UNIQUE_TOKEN] ?? '',
    };
  }

  /** Provisions again when an input changes, or the server stops answering. */
  private async maintain(alive: AbortSignal): Promise<void> {
    for (let checkAt = Date.now() + CHECK_MS; ;) {
      await pause(INPUT_POLL_MS, alive);
      if (Date.now() >= checkAt) {
        checkAt = Date.now() + CHECK_MS;
        if ((await this.device.handshakeAgeMs()) >= PEER_DOWN_MS) {
          this.provisionedWith = '';
        }
      }
      if (this.provisionedWith !== JSON.stringify(this.inputs())) {
        await this.provision(alive);
      }
    }
  }

  private async provision(alive: AbortSignal): Promise<void> {
    const inputs = this.inputs();
    const { api, ...identity } = inputs;
    const url = endpointUrl(api);
    const response = await callOnce(this.dialApi(url), ProvisionServiceService.provision, {
      ...identity,
      nodePublicKey: this.publicKey,
      joinToken: url.searchParams.get('jointoken') ?? undefined,
      talosVersion: `v${this.machine.talosVersion}`,
      wireguardOverGrpc: url.searchParams.get('grpc_tunnel') === 'true',
    });
    alive.throwIfAborted();
    await this.device.configure(response, await this.openTransport(url, response));
    await this.serveAt(response.nodeAddressPrefix.replace(/\/\d+$/, ''), alive);
    this.provisionedWith = JSON.stringify(inputs);
  }

  private dialApi(api: URL): Client {
    return dial(api, trusting(givenRoots(this.machine.config, this.machine.record.kernelArgs)));
  }

  /** Uses the transport that the server chose, whatever the machine requested. */
  private async openTransport(
    api: URL,
    { serverEndpoint, grpcPeerAddrPort }: ProvisionResponse,
  ): Promise<string> {
    this.transport.abort();
    this.transport = new AbortController();
    return grpcPeerAddrPort === ''
      ? (serverEndpoint[0] ?? '')
      : startGrpcTransport(
          () => this.dialApi(api),
          grpcPeerAddrPort,
          await this.device.listenPort(),
          this.transport.signal,
        );
  }

  /** Forwards the tunnel address's ports to the simulator's random loopback ports. */
  private async serveAt(host: string, alive: AbortSignal): Promise<void> {
    const { talos, kubernetes } = this.machine.record.ports;
    if (!this.addresses.has(host)) {
      await forwardPort({ host, port: 50_000 }, { host: '127.0.0.1', port: talos }, alive);
      await forwardPort({ host, port: 6443 }, { host: '127.0.0.1', port: kubernetes }, alive);
      this.addresses.add(host);
    }
  }
}
