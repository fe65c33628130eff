import type {
  MachineList,
  MachineView,
  PowerSwitch,
  PutMachineBody,
} from '../../../simulator/control-api/control-api-types';
import {
  ProviderError,
  type DomainCapacity,
  type InfraProvider,
  type InstallationControl,
  type InventoryMachine,
  type MachineShape,
  type PowerControl,
  type PowerState,
  type PowerTarget,
  type ProvisionedMachine,
  type ResourceCapacity,
  type ServiceAddressControl,
  type Work,
  type WorkRequest,
} from '../../sdk/infra-provider';
import { leastUsedDomain } from '../../sdk/least-used-domain';
import { pause, throwIfAborted } from '../../sdk/wait';
import { ControlApiClient } from './control-api-client';
import { requireJoin } from '../../sdk/require-join';
import { UnfilteredAddresses } from './unfiltered-addresses';

const STEPS = 2;
const POLL_MS = 250;
const BOOT_LIMIT_MS = 300_000;
const GIB = 2 ** 30;
/** Each simulated host. Simulated machines take next to nothing of the real one. */
const HOST = { memoryGib: 1024, cpus: 256, diskBytes: 16_384 * GIB, addresses: 1024 };

export interface SimulatedProviderOptions {
  readonly url: string;
  readonly token: string;
  /** Separates the fleets of several providers in one simulated cloud. */
  readonly site: string;
  /** New machines connect by SideroLink. */
  readonly link?: boolean;
  /** The number of hosts, which are the failure domains `host-1` and so on. Without it, the site has one without a name. */
  readonly hosts?: number;
  /** The memory of each host. If it is set, machines that do not fit are refused. */
  readonly memoryGib?: number;
  readonly serviceRange?: ServiceAddressControl['range'];
  readonly pollMs?: number;
  readonly bootLimitMs?: number;
}

export class SimulatedProvider implements InfraProvider {
  readonly supportsDataDisks = true;
  readonly supportsClosedDomains = true;
  readonly powerControl: PowerControl = {
    state: (machine, signal) => this.powerState(machine, signal),
    on: (machine, signal) => this.setPower(machine, 'on', signal),
    cycle: (machine, signal) => this.setPower(machine, 'cycle', signal),
  };
  readonly installation: InstallationControl = {
    stop: (machine, signal) => this.setPower(machine, 'off', signal),
  };
  readonly serviceAddresses: ServiceAddressControl | undefined;
  private readonly api: ControlApiClient;
  private readonly hosts: readonly string[];

  constructor(private readonly options: SimulatedProviderOptions) {
    this.api = new ControlApiClient(options.url, options.token);
    this.hosts = Array.from({ length: options.hosts ?? 0 }, (_, index) => `host-${index + 1}`);
    this.serviceAddresses = options.serviceRange && new UnfilteredAddresses(options.serviceRange);
  }

  async provision({ request, signal, progress }: Work): Promise<ProvisionedMachine> {
    // The reference is deterministic, so any retry finds the same machine.
    const ref = refOf(request);
    const host = await this.chooseHost(request, signal);
    await progress('create-machine', 1, STEPS, 'Creating the machine', ref);
    throwIfAborted(signal);
    const body = { ...this.bodyOf(request), ...(host !== undefined && { host }) };
    const made = await this.api.expect<MachineView>('PUT', path(ref), signal, body);
    this.requireOurs(made, request);
    if (request.rejoin === true) {
      await this.setPower({ requestId: request.id, machineRef: ref }, 'on', signal);
    }
    await progress('boot', 2, STEPS, 'Waiting for the machine to boot', ref);
    const machine = this.toInventory(await this.waitForBoot(ref, signal));
    return { ...machine, ...(machine.linked === true && { awaitsInstallation: true }) };
  }

  async deprovision({ request, signal }: Work): Promise<void> {
    const ref = refOf(request);
    const machine = await this.api.call<MachineView>('GET', path(ref), signal);
    if (machine === undefined || !this.isOurs(machine, request)) {
      return; // the name belongs to another machine; ours was never created
    }
    throwIfAborted(signal);
    const { onlyIfStopped = false, keepDiskSeconds = 0 } = request;
    const terms = `onlyIfStopped=${onlyIfStopped}&keepDiskSeconds=${keepDiskSeconds}`;
    await this.api.call('DELETE', `${path(ref)}?${terms}`, signal);
  }

  async removeExpiredDisks(signal: AbortSignal): Promise<void> {
    await this.api.call('DELETE', '/expired-disks', signal);
  }

  async list(signal: AbortSignal): Promise<readonly InventoryMachine[]> {
    return (await this.machines(signal)).map((machine) => this.toInventory(machine));
  }

  async capacity(signal: AbortSignal): Promise<readonly DomainCapacity[]> {
    const machines = await this.machines(signal);
    return this.hosts.length === 0
      ? [this.capacityOf(machines)]
      : this.hosts.map((name) => ({ name, ...this.capacityOf(onHost(machines, name)) }));
  }

  private capacityOf(machines: readonly MachineView[]): DomainCapacity {
    const measure = (total: number, promised: number): ResourceCapacity => ({ total, promised });
    const memory = measure((this.options.memoryGib ?? HOST.memoryGib) * GIB, addUp(machines, 'memoryBytes'));
    return {
      memory: { ...memory, available: memory.total - memory.promised },
      cpus: measure(HOST.cpus, addUp(machines, 'cpus')),
      storage: measure(HOST.diskBytes, addUp(machines, 'diskBytes') + addUp(machines, 'dataDiskBytes')),
      addresses: measure(HOST.addresses, machines.length),
    };
  }

  private async machines(signal: AbortSignal): Promise<readonly MachineView[]> {
    const query = new URLSearchParams({ site: this.options.site });
    return (await this.api.expect<MachineList>('GET', `/machines?${query.toString()}`, signal)).machines;
  }

  /** Undefined if the hosts have no names, or if the machine exists and so stays where it is. */
  private async chooseHost(request: WorkRequest, signal: AbortSignal): Promise<string | undefined> {
    const { memoryGib } = this.options;
    const isAnyClosed = request.closedFailureDomains !== undefined;
    // Listing a large site takes time, and matters only if a host can refuse the machine.
    const machines = memoryGib !== undefined || isAnyClosed ? await this.machines(signal) : [];
    if (machines.some(({ ref }) => ref === refOf(request))) {
      return undefined;
    }
    const hasRoom = (others: readonly MachineView[]): boolean =>
      addUp(others, 'memoryBytes') + request.shape.memoryBytes <= (memoryGib ?? Infinity) * GIB;
    const host = leastUsedDomain(
      this.hosts.filter((name) => hasRoom(onHost(machines, name))),
      request,
    );
    if (this.hosts.length === 0 ? hasRoom(machines) : host !== undefined) {
      return host;
    }
    const why = isAnyClosed
      ? 'every simulated host is closed or full'
      : `the simulated host's ${memoryGib} GiB of memory are used up`;
    throw new ProviderError('CAPACITY_DEPLETED', why);
  }

  private toInventory(machine: MachineView): InventoryMachine {
    const { ref, machineId, addresses, talosEndpoint, kubernetesEndpoint, requestId, host } = machine;
    const asked = requestId === '' ? {} : { requestId };
    const reach =
      machine.linked === true
        ? { linked: true, addresses: [] }
        : { addresses, talosEndpoint, kubernetesEndpoint };
    const placed = this.hosts.length === 0 ? {} : { failureDomain: host };
    return { machineRef: ref, machineId, ...reach, ...asked, ...placed };
  }

  private async powerState({ requestId, machineRef }: PowerTarget, signal: AbortSignal): Promise<PowerState> {
    const machine = await this.api.call<MachineView>('GET', path(machineRef), signal);
    if (machine === undefined) {
      // A wrong URL also returns 404, so check that the API root responds.
      await this.api.expect('GET', '/', signal);
      return 'absent';
    }
    if (!this.isOurs(machine, { id: requestId })) {
      return 'unknown';
    }
    return machine.state === 'stopped' ? 'stopped' : 'running';
  }

  private async setPower(machine: PowerTarget, action: PowerSwitch, signal: AbortSignal): Promise<void> {
    const state = await this.powerState(machine, signal);
    if (state === 'running' || state === 'stopped') {
      await this.api.expect('POST', `${path(machine.machineRef)}/power`, signal, { action });
    }
  }

  private async waitForBoot(ref: string, signal: AbortSignal): Promise<MachineView> {
    const until = performance.now() + (this.options.bootLimitMs ?? BOOT_LIMIT_MS);
    while (performance.now() < until) {
      const machine = await this.api.call<MachineView>('GET', path(ref), signal);
      if (machine === undefined) {
        throw new ProviderError('DEPENDENCY', 'the machine disappeared during boot');
      }
      if (machine.state === 'maintenance' || machine.state === 'configured') {
        return machine;
      }
      await pause(this.options.pollMs ?? POLL_MS, signal);
      throwIfAborted(signal);
    }
    throw new ProviderError('DEPENDENCY', 'the machine did not boot in time');
  }

  private requireOurs(machine: MachineView, request: WorkRequest): void {
    if (!this.isOurs(machine, request)) {
      const message = `machine ${machine.ref} already exists and has a different owner`;
      throw new ProviderError('INVALID_CONFIG', message, { retryable: false });
    }
  }

  /** Checks the site and request too, because two providers may use the same name. */
  private isOurs(machine: MachineView, request: Pick<WorkRequest, 'id'>): boolean {
    return (
      machine.site === this.options.site && (machine.requestId === '' || machine.requestId === request.id)
    );
  }

  private bodyOf(request: WorkRequest): PutMachineBody {
    const { id, shape, talosVersion, schematicId } = request;
    return {
      ...(this.options.link === true && { kernelArgs: requireJoin(request).kernelArgs }),
      requestId: id,
      site: this.options.site,
      ...(shape.cpus > 0 ? { cpus: shape.cpus } : {}),
      ...(shape.memoryBytes > 0 ? { memoryBytes: shape.memoryBytes } : {}),
      ...(shape.diskBytes > 0 ? { diskBytes: shape.diskBytes } : {}),
      ...(shape.dataDiskBytes !== undefined && { dataDiskBytes: shape.dataDiskBytes }),
      talosVersion,
      ...(schematicId === '' ? {} : { schematicId }),
    };
  }
}

const addUp = (machines: readonly MachineView[], part: keyof MachineShape): number =>
  machines.reduce((sum, machine) => sum + (machine[part] ?? 0), 0);

const onHost = (machines: readonly MachineView[], name: string): MachineView[] =>
  machines.filter(({ host }) => host === name);

function refOf({ machineRef, name }: WorkRequest): string {
  return machineRef ?? name;
}

function path(ref: string): string {
  return `/machines/${encodeURIComponent(ref)}`;
}
