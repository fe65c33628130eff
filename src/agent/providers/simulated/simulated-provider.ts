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
import { pause, throwIfAborted } from '../../sdk/wait';
import { ControlApiClient } from './control-api-client';
import { requireJoin } from '../../sdk/require-join';
import { UnfilteredAddresses } from './unfiltered-addresses';

const STEPS = 2;
const POLL_MS = 250;
const BOOT_LIMIT_MS = 300_000;
const GIB = 2 ** 30;
/** The simulated host. Simulated machines take next to nothing of the real one. */
const HOST = { memoryGib: 1024, cpus: 256, diskBytes: 16_384 * GIB, addresses: 1024 };

export interface SimulatedProviderOptions {
  readonly url: string;
  readonly token: string;
  /** Separates the fleets of several providers in one simulated cloud. */
  readonly site: string;
  /** New machines connect by SideroLink. */
  readonly link?: boolean;
  /** The memory of the site's one host. If it is set, machines that do not fit are refused. */
  readonly memoryGib?: number;
  readonly serviceRange?: ServiceAddressControl['range'];
  readonly pollMs?: number;
  readonly bootLimitMs?: number;
}

export class SimulatedProvider implements InfraProvider {
  readonly supportsDataDisks = true;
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

  constructor(private readonly options: SimulatedProviderOptions) {
    this.api = new ControlApiClient(options.url, options.token);
    this.serviceAddresses = options.serviceRange && new UnfilteredAddresses(options.serviceRange);
  }

  async provision({ request, signal, progress }: Work): Promise<ProvisionedMachine> {
    // The reference is deterministic, so any retry finds the same machine.
    const ref = refOf(request);
    await this.requireRoom(request, signal);
    await progress('create-machine', 1, STEPS, 'Creating the machine', ref);
    throwIfAborted(signal);
    const made = await this.api.expect<MachineView>('PUT', path(ref), signal, this.bodyOf(request));
    this.requireOurs(made, request);
    if (request.rejoin === true) {
      await this.setPower({ requestId: request.id, machineRef: ref }, 'on', signal);
    }
    await progress('boot', 2, STEPS, 'Waiting for the machine to boot', ref);
    const machine = toInventory(await this.waitForBoot(ref, signal));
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
    return (await this.machines(signal)).map(toInventory);
  }

  async capacity(signal: AbortSignal): Promise<readonly DomainCapacity[]> {
    const machines = await this.machines(signal);
    const measure = (total: number, promised: number): ResourceCapacity => ({ total, promised });
    const memory = measure((this.options.memoryGib ?? HOST.memoryGib) * GIB, addUp(machines, 'memoryBytes'));
    return [
      {
        memory: { ...memory, available: memory.total - memory.promised },
        cpus: measure(HOST.cpus, addUp(machines, 'cpus')),
        storage: measure(HOST.diskBytes, addUp(machines, 'diskBytes') + addUp(machines, 'dataDiskBytes')),
        addresses: measure(HOST.addresses, machines.length),
      },
    ];
  }

  private async machines(signal: AbortSignal): Promise<readonly MachineView[]> {
    const query = new URLSearchParams({ site: this.options.site });
    return (await this.api.expect<MachineList>('GET', `/machines?${query.toString()}`, signal)).machines;
  }

  private async requireRoom(request: WorkRequest, signal: AbortSignal): Promise<void> {
    const { memoryGib } = this.options;
    if (memoryGib === undefined) {
      return;
    }
    const machines = await this.machines(signal);
    const isNew = machines.every(({ ref }) => ref !== refOf(request));
    if (isNew && addUp(machines, 'memoryBytes') + request.shape.memoryBytes > memoryGib * GIB) {
      throw new ProviderError(
        'CAPACITY_DEPLETED',
        `the simulated host's ${memoryGib} GiB of memory are used up`,
      );
    }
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

function refOf({ machineRef, name }: WorkRequest): string {
  return machineRef ?? name;
}

function path(ref: string): string {
  return `/machines/${encodeURIComponent(ref)}`;
}

function toInventory(machine: MachineView): InventoryMachine {
  const { ref, machineId, addresses, talosEndpoint, kubernetesEndpoint, requestId } = machine;
  const asked = requestId === '' ? {} : { requestId };
  const reach =
    machine.linked === true
      ? { linked: true, addresses: [] }
      : { addresses, talosEndpoint, kubernetesEndpoint };
  return { machineRef: ref, machineId, ...reach, ...asked };
}
