/** The Proxmox provider on a fake cluster, with a server that remembers references and joins. */
import { randomUUID } from 'node:crypto';
import {
  ProxmoxProvider,
  type ProxmoxProviderOptions,
} from '../../../src/agent/providers/proxmox/proxmox-provider';
import type {
  InventoryMachine,
  LeasedWork,
  PowerTarget,
  WorkRequest,
} from '../../../src/agent/sdk/infra-provider';
import { GIB, uuidOf, type FakeVm, type Fields } from './cluster';
import { FakeProxmox } from './fake-proxmox';
import { InProcessConnections } from './in-process-connections';
import { readDrives, type BootedTalos } from './read-drives';

export const JOIN_SECRET = 'secret-of-one-machine';
export const NEVER = new AbortController().signal;

export interface Boot extends BootedTalos {
  /** The VM as it was when it booted. */
  readonly vm: FakeVm;
}

export function aRequest(changes: Partial<WorkRequest> = {}): WorkRequest {
  const id = randomUUID();
  return {
    id,
    name: `machine-${id.slice(0, 8)}`,
    shape: { cpus: 2, memoryBytes: 4 * GIB, diskBytes: 20 * GIB },
    talosVersion: '1.13.9',
    schematicId: 'a'.repeat(64),
    attempt: 1,
    peerFailureDomains: [],
    ordinal: 0,
    clusterId: 'shop',
    join: { kernelArgs: [], configDocuments: `apiUrl: https://link.example/?jointoken=${JOIN_SECRET}\n` },
    ...changes,
  };
}

export class ProviderBench {
  fake!: FakeProxmox;
  provider!: ProxmoxProvider;
  readonly boots: Boot[] = [];
  canJoin = true;
  private isOnHttps = false;
  private readonly joined = new Set<string>();
  private readonly refs = new Map<string, string>();

  static async start(settings: Fields = {}): Promise<ProviderBench> {
    const bench = new ProviderBench();
    bench.fake = await FakeProxmox.start({
      start: async (vm, drives) => bench.boot(vm, readDrives(drives)),
      stop: async () => undefined,
      destroy: async () => undefined,
    });
    bench.provider = bench.newProvider(settings);
    return bench;
  }

  /** Replaces the provider. It and all later ones reach the fake over HTTPS, and not in process. */
  useHttps(): void {
    this.isOnHttps = true;
    this.provider = this.newProvider();
  }

  newProvider(settings: Fields = {}, changes: Partial<ProxmoxProviderOptions> = {}): ProxmoxProvider {
    const options = {
      ...this.fake.options(settings),
      site: 'lab',
      pollMs: 1,
      firewallDelayMs: 0,
      ...changes,
    };
    return new ProxmoxProvider(
      options,
      this.isOnHttps ? undefined : new InProcessConnections(this.fake, options),
    );
  }

  /** Provisions the machine, which keeps its ISOs until `finish`. */
  join(request: WorkRequest, provider = this.provider, signal = NEVER): Promise<InventoryMachine> {
    return provider.provision(this.workOf(request, signal));
  }

  /** Provisions the machine, and reports its installation as the server does. */
  async provision(request: WorkRequest, provider = this.provider, signal = NEVER): Promise<InventoryMachine> {
    const { awaitsInstallation, ...machine } = await this.join(request, provider, signal);
    if (awaitsInstallation === true) {
      await provider.installation.finish?.(this.targetOf(request), signal);
    }
    return machine;
  }

  deprovision(request: WorkRequest, provider = this.provider, signal = NEVER): Promise<void> {
    return provider.deprovision(this.workOf(request, signal));
  }

  async create(changes: Partial<WorkRequest> = {}): Promise<{ request: WorkRequest; vm: FakeVm }> {
    const request = aRequest(changes);
    await this.provision(request);
    return { request, vm: this.vmsOf(request)[0]! };
  }

  power(action: 'state' | 'on' | 'cycle', request: WorkRequest, provider = this.provider): Promise<unknown> {
    return provider.powerControl[action](this.targetOf(request), NEVER);
  }

  /** As the SDK does it: the machine is stopped, and the server forgets its join. */
  async rejoin(request: WorkRequest, secret: string, signal = NEVER): Promise<InventoryMachine> {
    await this.provider.installation.stop(this.targetOf(request), signal);
    this.joined.delete(request.id);
    const join = {
      kernelArgs: [],
      configDocuments: `apiUrl: https://link.example/?jointoken=${JOIN_SECRET}-${secret}\n`,
    };
    return this.join({ ...request, rejoin: true, join }, this.provider, signal);
  }

  async finish(request: WorkRequest, signal = NEVER): Promise<void> {
    await this.provider.installation.finish?.(this.targetOf(request), signal);
  }

  vmsOf({ id }: WorkRequest): FakeVm[] {
    return [...this.fake.vms.values()].filter((vm) => uuidOf(vm) === id);
  }

  /** The volumes, on any host, that contain a join secret. */
  get secrets(): string[] {
    const isos = this.fake.hosts.flatMap((host) => [...host.isos]);
    return isos.filter(([, { content }]) => content?.includes(JOIN_SECRET)).map(([volume]) => volume);
  }

  /** The calls that `act` makes which are not reads. */
  async changesOf(act: () => Promise<unknown>): Promise<string[]> {
    const before = this.fake.calls.length;
    await act();
    return this.fake.calls.slice(before).flatMap(({ route }) => (route.startsWith('GET') ? [] : route));
  }

  private targetOf({ id }: WorkRequest): PowerTarget {
    return { requestId: id, machineRef: this.refs.get(id) ?? '' };
  }

  private boot(vm: FakeVm, talos: BootedTalos | undefined): void {
    if (talos !== undefined) {
      const firewall = {
        options: { ...vm.firewall.options },
        rules: [...vm.firewall.rules],
        sets: new Map(),
      };
      vm.firewall.sets.forEach((set, name) => firewall.sets.set(name, [...set]));
      this.boots.push({ ...talos, vm: { ...vm, firewall } });
    }
    if (this.canJoin && talos?.files['user-data']?.includes(JOIN_SECRET) === true) {
      this.joined.add(uuidOf(vm));
    }
  }

  private workOf(request: WorkRequest, signal: AbortSignal): LeasedWork {
    const machineRef = request.machineRef ?? this.refs.get(request.id);
    return {
      request: { ...request, ...(machineRef !== undefined && { machineRef }) },
      signal,
      joinedMachineId: async () => (this.joined.has(request.id) ? request.id : undefined),
      progress: async (_step, _index, _count, _message, ref) => {
        if (ref !== undefined) {
          this.refs.set(request.id, ref);
        }
      },
    };
  }
}
