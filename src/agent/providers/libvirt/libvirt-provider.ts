/**
 * KVM machines on the agent's own host, managed with `virsh`. A machine's UUID is its request ID, and its file names and MAC
 * address derive from it. So a partly created machine is found again without stored state.
 */
import { oneAtATime } from '../../../platform/plumbing/one-at-a-time';
import { acceptsConnections } from '../../../platform/plumbing/sockets';
import {
  ProviderError,
  type DomainCapacity,
  type InfraProvider,
  type InstallationControl,
  type InventoryMachine,
  type ProvisionedMachine,
  type Work,
  type WorkRequest,
} from '../../sdk/infra-provider';
import { missingForRejoin } from '../../sdk/installations';
import { notStopped } from '../../sdk/require-stopped';
import { pause, throwIfAborted } from '../../sdk/wait';
import type { MemoryReserve } from '../memory-reserve';
import { domainXml, macOf } from './domain-xml';
import { requireRoom } from './host-room';
import { LibvirtHost, type Addresses } from './libvirt-host';
import { LibvirtPower } from './libvirt-power';
import { MachineFiles } from './machine-files';
import type { TalosImages } from './talos-images';
import type { Virsh } from './virsh';
import { requireJoin } from '../../sdk/require-join';
import { lacksJoin, sendJoin } from './send-join';
import { measureCapacity } from './measure-capacity';

const STEPS = 3;
const POLL_MS = 1_000;
const BOOT_LIMIT_MS = 5 * 60_000;
const TALOS_PORT = 50_000;
const KNOCK_MS = 2_000;

export interface LibvirtProviderOptions {
  readonly virsh: Virsh;
  readonly images: Pick<TalosImages, 'take'>;
  /** A DNS label: separates the fleets of several providers on one host. */
  readonly site: string;
  /** A libvirt network with DHCP. */
  readonly network: string;
  readonly directory: string;
  readonly memoryReserve?: MemoryReserve;
  /** New machines connect by SideroLink. */
  readonly link?: boolean;
  readonly talosPort?: number;
  readonly pollMs?: number;
  readonly bootLimitMs?: number;
}

export class LibvirtProvider implements InfraProvider {
  readonly supportsDataDisks = true;
  readonly powerControl: LibvirtPower;
  /** A machine keeps its Talos image, and no file has its secret. */
  readonly installation: InstallationControl = {
    stop: (machine, signal) => this.powerControl.stop(machine, signal),
    finish: ({ requestId }) => this.files.markInstalled(requestId),
  };
  private readonly host: LibvirtHost;
  private readonly files: MachineFiles;
  private readonly reserve: MemoryReserve;
  /** Serializes this agent's capacity checks and allocation. */
  private readonly inTurn = oneAtATime();

  constructor(private readonly options: LibvirtProviderOptions) {
    this.host = new LibvirtHost(options.virsh, options.network);
    this.powerControl = new LibvirtPower(this.host, options.site);
    this.files = new MachineFiles(options.directory);
    this.reserve = options.memoryReserve ?? [];
  }

  async provision({ request, signal, progress }: Work): Promise<ProvisionedMachine> {
    const ref = this.refOf(request);
    const join = this.options.link === true ? requireJoin(request) : undefined;
    await this.refuseElsewhere(request, signal);
    await progress('fetch-image', 1, STEPS, `Downloading the Talos ${request.talosVersion} image`);
    const imageFile = await this.options.images.take(request.schematicId, request.talosVersion);
    throwIfAborted(signal);
    await progress('create-machine', 2, STEPS, 'Creating the machine', ref);
    await this.inTurn(() => this.make(ref, request, imageFile, signal));
    await progress('boot', 3, STEPS, 'Waiting for the machine to boot', ref);
    const address = await this.waitForBoot(ref, request.id, signal);
    await this.keepAddress(request.id, address, signal);
    if (join !== undefined) {
      await sendJoin(this.endpointOf(address), join);
      await this.files.markInstalling(request.id);
    }
    return this.toMachine(ref, request.id, address);
  }

  async deprovision({ request, signal }: Work): Promise<void> {
    const { id, onlyIfStopped, keepDiskSeconds } = request;
    await this.refuseElsewhere(request, signal);
    if ((await this.host.domains(signal)).has(id)) {
      if (await this.host.isOn(id, signal)) {
        if (onlyIfStopped === true) {
          throw notStopped('running');
        }
        await this.host.run(signal, 'destroy', id);
      }
      await this.host.run(signal, 'undefine', id, '--managed-save', '--snapshots-metadata');
      // A domain that was started meanwhile keeps running as a transient domain.
      if ((await this.host.domains(signal)).has(id)) {
        throw notStopped('running');
      }
    }
    if (keepDiskSeconds !== undefined) {
      await this.files.keepDisks(id, keepDiskSeconds);
    }
    // Also removes the files of an interrupted attempt.
    await this.files.remove(id);
    const address = (await this.host.reservations(signal)).get(macOf(id));
    if (address !== undefined) {
      await this.host.reserve('delete', macOf(id), address, signal);
    }
  }

  async list(signal: AbortSignal): Promise<readonly InventoryMachine[]> {
    const domains = await this.host.domains(signal);
    const addresses = await this.addresses(signal);
    const machines = [...domains]
      .filter(([, name]) => name.startsWith(`${this.options.site}.`))
      .map(([id, name]) => this.toMachine(name, id, addresses.get(macOf(id))));
    return Promise.all(machines.map((machine) => this.withLostJoin(machine)));
  }

  async capacity(signal: AbortSignal): Promise<readonly DomainCapacity[]> {
    return [await measureCapacity(this.host, this.files, await this.addresses(signal), this.reserve, signal)];
  }

  removeExpiredDisks(): Promise<void> {
    return this.files.removeExpired();
  }

  private async make(
    ref: string,
    request: WorkRequest,
    imageFile: string,
    signal: AbortSignal,
  ): Promise<void> {
    const { id, shape } = request;
    const domains = await this.host.domains(signal);
    if (!domains.has(id)) {
      if (request.rejoin === true) {
        throw missingForRejoin();
      }
      if ([...domains.values()].includes(ref)) {
        const message = `machine ${ref} already exists and has a different owner`;
        throw new ProviderError('INVALID_CONFIG', message, { retryable: false });
      }
      const memory = await this.host.memory(signal);
      requireRoom(shape, { ...memory, freeDiskBytes: await this.files.freeBytes(id) }, this.reserve);
      throwIfAborted(signal);
      await this.files.makeDisks(id, shape);
      const { network } = this.options;
      const diskFile = this.files.diskOf(id);
      const dataDiskFile = this.files.dataDiskOf(id);
      const xml = domainXml({ name: ref, id, shape, network, diskFile, dataDiskFile, imageFile });
      await this.host.run(signal, 'define', await this.files.writeDefinition(id, xml));
    }
    if (await this.files.hasDefinition(id)) {
      await this.confirmRoom(request, signal);
      await this.files.removeDefinition(id);
    }
    // After an earlier attempt the machine may listen only in its tunnel. A restart undoes that: it has no config.
    if (this.options.link === true && (await this.host.isOn(id, signal))) {
      await this.host.run(signal, 'destroy', id);
    }
    if (!(await this.host.isOn(id, signal))) {
      // Autostart the machine after a host reboot.
      await this.host.run(signal, 'autostart', id);
      await this.host.run(signal, 'start', id);
    }
  }

  /**
   * Another agent on this host may have found the same room free. Each checks again once its machine is defined, and so at
   * least one sees the other's. The definition file stays until this check has passed.
   */
  private async confirmRoom({ id, shape }: WorkRequest, signal: AbortSignal): Promise<void> {
    const memory = await this.host.memory(signal);
    const promisedMemoryBytes = memory.promisedMemoryBytes - shape.memoryBytes;
    const freeDiskBytes = await this.files.freeBytes(id);
    try {
      requireRoom(shape, { ...memory, promisedMemoryBytes, freeDiskBytes }, this.reserve);
    } catch (error) {
      await this.host.run(signal, 'undefine', id);
      await this.files.remove(id);
      throw error;
    }
  }

  private async waitForBoot(ref: string, id: string, signal: AbortSignal): Promise<string> {
    const { pollMs = POLL_MS, bootLimitMs = BOOT_LIMIT_MS, talosPort = TALOS_PORT } = this.options;
    const until = performance.now() + bootLimitMs;
    while (performance.now() < until) {
      const address = (await this.addresses(signal)).get(macOf(id));
      if (
        address !== undefined &&
        (await acceptsConnections({ host: address, port: talosPort, timeout: KNOCK_MS }))
      ) {
        return address;
      }
      await pause(pollMs, signal);
      throwIfAborted(signal);
    }
    const message = `${ref} did not boot in time; run \`virsh screenshot ${ref}\` on the host to see its console`;
    throw new ProviderError('DEPENDENCY', message);
  }

  /** Reserves the machine's first address, because etcd peers depend on it. */
  private async keepAddress(id: string, address: string, signal: AbortSignal): Promise<void> {
    if (!(await this.host.reservations(signal)).has(macOf(id))) {
      await this.host.reserve('add', macOf(id), address, signal);
    }
  }

  /** Addresses by MAC. Reservations override leases. */
  private async addresses(signal: AbortSignal): Promise<Addresses> {
    return new Map([...(await this.host.leases(signal)), ...(await this.host.reservations(signal))]);
  }

  /** A machine that is missing here may exist on another agent's host. */
  private async refuseElsewhere({ id, machineRef }: WorkRequest, signal: AbortSignal): Promise<void> {
    const isOurs = machineRef === undefined || machineRef.startsWith(`${this.options.site}.`);
    if (!isOurs && !(await this.host.domains(signal)).has(id)) {
      const message = `${machineRef} was created with a different AGENT_SITE and is not on this host`;
      throw new ProviderError('DEPENDENCY', message);
    }
  }

  private toMachine(machineRef: string, id: string, address: string | undefined): InventoryMachine {
    return {
      machineRef,
      machineId: id,
      requestId: id,
      addresses: address === undefined ? [] : [address],
      ...(this.options.link === true && { linked: true }),
      ...(this.options.link === true && this.files.isInstalling(id) && { awaitsInstallation: true }),
    };
  }

  private async withLostJoin(machine: InventoryMachine): Promise<InventoryMachine> {
    const [address] = machine.addresses;
    const isLost =
      machine.awaitsInstallation === true &&
      address !== undefined &&
      (await lacksJoin(this.endpointOf(address)));
    return isLost ? { ...machine, lostJoin: true } : machine;
  }

  private endpointOf(address: string): string {
    return `${address}:${this.options.talosPort ?? TALOS_PORT}`;
  }

  private refOf({ name }: WorkRequest): string {
    return `${this.options.site}.${name}`;
  }
}
