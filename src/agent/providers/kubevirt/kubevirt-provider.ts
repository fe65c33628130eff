/** KubeVirt machines in one namespace. Names follow from the request ID, and all state is in the objects. */
import { oneAtATime } from '../../../platform/plumbing/one-at-a-time';
import { acceptsConnections } from '../../../platform/plumbing/sockets';
import {
  ProviderError,
  type InfraProvider,
  type InstallationControl,
  type InventoryMachine,
  type Isolation,
  type PowerTarget,
  type Work,
  type WorkRequest,
} from '../../sdk/infra-provider';
import { missingForRejoin } from '../../sdk/installations';
import { notStopped } from '../../sdk/require-stopped';
import { bootFailure } from './boot-failure';
import { chooseZone, fullZoneOf } from './choose-zone';
import { syncDisruptionBudget } from './disruption-budget';
import { joinSecret, machineManifests, type MachineOptions } from './machine-manifests';
import { NamespaceClient } from './namespace-client';
import {
  addressOf,
  annotationOf,
  ANNOTATIONS,
  dataDiskName,
  imageName,
  LABELS,
  type Resource,
} from './resources';
import { powerStateOf, VirtualMachines, type Observed } from './virtual-machines';

const POLL_MS = 1_000;
const BOOT_LIMIT_MS = 15 * 60_000;
const DELETE_LIMIT_MS = 2 * 60_000;
/** Time for an autoscaler to add a host, and for volumes to bind. */
const MOVE_AFTER_MS = 5 * 60_000;
const TALOS_PORT = 50_000;
const CONNECT_MS = 2_000;

const OLD_BLOCKS =
  "clusters are not isolated, so offered classes get replacements but cannot grow: a Block volume may hold another cluster's old data. Unset KUBEVIRT_VOLUME_MODE, or set KUBEVIRT_ZEROED_BLOCKS=true if the storage zeroes new volumes";

export interface KubeVirtProviderOptions extends MachineOptions {
  readonly kubeconfigFile?: string;
  readonly pollMs?: number;
  readonly deleteLimitMs?: number;
  readonly moveAfterMs?: number;
}

export class KubeVirtProvider implements InfraProvider {
  readonly powerControl: VirtualMachines;
  /** There is no `finish`: the Talos image and the join Secret can stay, because a configured machine's token is spent. */
  readonly installation: InstallationControl = {
    stop: (machine, signal) => this.powerControl.stop(machine, signal),
  };
  readonly supportsDataDisks = true;
  readonly supportsClosedDomains = true;
  private readonly client: NamespaceClient;
  private readonly selector: string;
  /** Until the server has answered, the agent claims no more than strict isolation would. */
  private isStrict = true;
  /** One change at a time, so that each choice of a zone and each budget counts the machines before it. */
  private readonly inTurn = oneAtATime();

  constructor(private readonly options: KubeVirtProviderOptions) {
    this.client = new NamespaceClient(options.namespace, options.kubeconfigFile);
    this.powerControl = new VirtualMachines(this.client, options.site, options.pollMs ?? POLL_MS);
    this.selector = `${LABELS.site}=${options.site}`;
  }

  /** Each machine has a NetworkPolicy, so only its disks can leave a gap. */
  get isolatesClusters(): boolean {
    return !this.partlyIsolatesClusters;
  }

  get partlyIsolatesClusters(): boolean {
    return this.isStrict && this.options.volumeMode === 'Block' && !this.options.hasZeroedBlocks;
  }

  get problem(): string | undefined {
    return this.partlyIsolatesClusters ? OLD_BLOCKS : undefined;
  }

  useIsolation({ isStrict }: Isolation): void {
    this.isStrict = isStrict;
  }

  async provision({ request, signal, progress }: Work): Promise<InventoryMachine> {
    const target = this.targetOf(request);
    const observed = await this.powerControl.observe(target, signal);
    await progress('create-machine', 1, 2, 'Creating the machine', target.machineRef);
    const full = fullZoneOf(observed, this.options.moveAfterMs ?? MOVE_AFTER_MS);
    if (request.rejoin === true) {
      await this.rejoin(request, observed, signal);
    } else if (observed.machine === undefined) {
      await this.create(request, signal);
    } else if (full !== undefined && (await this.zoneFor(request, signal, full)) !== full) {
      await this.discard(target, observed.machine, signal);
      await this.create(request, signal, full);
    } else {
      await this.powerControl.keepRunning(observed.machine, signal);
    }
    const { controlPlane, clusterId } = request;
    if (controlPlane === true && clusterId !== undefined) {
      await this.inTurn(() => syncDisruptionBudget(this.client, clusterId, signal));
    }
    await progress('boot', 2, 2, 'Importing the Talos image and booting', target.machineRef);
    const booted = await this.powerControl.wait(target, signal, BOOT_LIMIT_MS, (now) =>
      this.advanceBoot(now, signal),
    );
    const machine = this.describe(requireMachine(booted), booted.instance);
    return { ...machine, ...(machine.linked === true && { awaitsInstallation: true }) };
  }

  async deprovision({ request, signal }: Work): Promise<void> {
    const { onlyIfStopped = false, keepDiskSeconds } = request;
    const target = this.targetOf(request);
    const observed = await this.powerControl.observe(target, signal);
    const { name, machine } = observed;
    const state = powerStateOf(observed);
    if (onlyIfStopped && state !== 'stopped' && state !== 'absent') {
      throw notStopped(state);
    }
    const clusterId = machine?.metadata.labels?.[LABELS.controlPlane];
    await this.inTurn(async () => {
      // First, because a retry would no longer find the machine's label.
      if (clusterId !== undefined) {
        await syncDisruptionBudget(this.client, clusterId, signal, name);
      }
      if (machine !== undefined) {
        // Starting the machine changes its resource version, which fails the conditional delete.
        const { uid, resourceVersion } = machine.metadata;
        await this.client.delete(
          'VirtualMachine',
          name,
          signal,
          onlyIfStopped ? { uid, resourceVersion } : { uid },
        );
      }
    });
    await this.powerControl.wait(target, signal, this.deleteLimitMs, pendingDeletion);
    await this.releaseDisk(name, keepDiskSeconds, signal);
    await this.releaseDisk(dataDiskName(name), keepDiskSeconds, signal);
    await this.client.delete('DataVolume', imageName(name), signal);
    await this.client.delete('Secret', name, signal);
    await this.client.delete('NetworkPolicy', name, signal);
  }

  async list(signal: AbortSignal): Promise<readonly InventoryMachine[]> {
    const machines = await this.client.list('VirtualMachine', `${this.selector},${LABELS.request}`, signal);
    const instances = await this.client.list('VirtualMachineInstance', this.selector, signal);
    const byName = new Map(instances.map((instance) => [instance.metadata.name, instance]));
    return machines.map((machine) => this.describe(machine, byName.get(machine.metadata.name)));
  }

  async removeExpiredDisks(signal: AbortSignal): Promise<void> {
    for (const disk of await this.client.list('DataVolume', this.selector, signal)) {
      if (Date.parse(annotationOf(disk, 'keepUntil') ?? '') <= Date.now()) {
        const { name, resourceVersion } = disk.metadata;
        await this.client.delete('DataVolume', name, signal, { resourceVersion });
      }
    }
  }

  private get deleteLimitMs(): number {
    return this.options.deleteLimitMs ?? DELETE_LIMIT_MS;
  }

  private async zoneFor(
    request: WorkRequest,
    signal: AbortSignal,
    full?: string,
  ): Promise<string | undefined> {
    const selector = `${this.selector},${LABELS.cluster}=${request.clusterId ?? ''}`;
    return chooseZone(
      this.options.zones,
      request,
      await this.client.list('VirtualMachine', selector, signal),
      full,
    );
  }

  private create(request: WorkRequest, signal: AbortSignal, full?: string): Promise<void> {
    const volumeMode = this.options.volumeMode || (this.isStrict ? 'Filesystem' : '');
    return this.inTurn(async () => {
      for (const manifest of machineManifests(request, await this.zoneFor(request, signal, full), {
        ...this.options,
        volumeMode,
      })) {
        await this.client.create(manifest, signal);
      }
    });
  }

  /** The Secret is replaced, because the agent's Role may not change one. */
  private async rejoin(
    request: WorkRequest,
    { name, machine }: Observed,
    signal: AbortSignal,
  ): Promise<void> {
    if (machine === undefined) {
      throw missingForRejoin();
    }
    await this.client.delete('Secret', name, signal);
    await this.client.create(joinSecret(request, machine.metadata.labels ?? {}), signal);
    await this.powerControl.keepRunning(machine, signal);
  }

  /** Deletes a machine that has never run, and its volumes, which can be bound to its zone. */
  private async discard(
    target: PowerTarget,
    { metadata: { name, uid } }: Resource,
    signal: AbortSignal,
  ): Promise<void> {
    await this.client.delete('VirtualMachine', name, signal, { uid });
    await this.powerControl.wait(target, signal, this.deleteLimitMs, async (observed) => {
      const volumes = [name, dataDiskName(name), imageName(name)];
      for (const volume of volumes) {
        await this.client.delete('DataVolume', volume, signal);
      }
      const left = await Promise.all(volumes.map((volume) => this.client.get('DataVolume', volume, signal)));
      return pendingDeletion(observed) ?? (left.some(Boolean) ? 'the volumes to be deleted' : undefined);
    });
  }

  /** Deletes the disk or marks it to be kept. One that is already marked stays until it expires. */
  private async releaseDisk(
    name: string,
    keepSeconds: number | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const disk = await this.client.get('DataVolume', name, signal);
    if (disk === undefined || annotationOf(disk, 'keepUntil') !== undefined) {
      return;
    }
    if (keepSeconds === undefined) {
      await this.client.delete('DataVolume', name, signal);
    } else {
      const annotations = {
        [ANNOTATIONS.keepUntil]: new Date(Date.now() + keepSeconds * 1000).toISOString(),
      };
      await this.client.patch({ kind: 'DataVolume', metadata: { name, annotations } }, signal);
    }
  }

  /**
   * Returns what is still missing. etcd members know each other by address, and most pod networks assign a new one at
   * each start. So the machine is restarted once while it holds no data, and must keep its address.
   */
  private async advanceBoot(observed: Observed, signal: AbortSignal): Promise<string | undefined> {
    const { name, instance } = observed;
    const machine = requireMachine(observed);
    const address = addressOf(instance);
    if (instance === undefined || address === undefined) {
      const image = await this.client.get('DataVolume', imageName(name), signal);
      const failure = bootFailure(image, [
        machine,
        instance,
        await this.client.get('DataVolume', name, signal),
        await this.client.get('DataVolume', dataDiskName(name), signal),
      ]);
      if (failure !== undefined) {
        throw failure;
      }
      return `the machine to start (status: ${machine.status?.printableStatus ?? 'none'})`;
    }
    const first = annotationOf(machine, 'address');
    if (first === undefined) {
      const annotations = {
        [ANNOTATIONS.address]: address,
        [ANNOTATIONS.firstInstance]: instance.metadata.uid,
      };
      await this.client.patch({ kind: 'VirtualMachine', metadata: { name, annotations } }, signal);
    }
    if (first === undefined || annotationOf(machine, 'firstInstance') === instance.metadata.uid) {
      await this.powerControl.restart(instance, signal);
      return 'the machine to restart';
    }
    if (address !== first) {
      const message = `a restart changed the address from ${first} to ${address}, which would break etcd; use a pod network with persistent VM addresses, then delete VirtualMachine ${name}`;
      throw new ProviderError('INVALID_CONFIG', message, { retryAfterSeconds: 300 });
    }
    return annotationOf(machine, 'linked') === 'true' || (await talosListens(address))
      ? undefined
      : `the Talos API at ${address}`;
  }

  private describe(machine: Resource, instance: Resource | undefined): InventoryMachine {
    const requestId = machine.metadata.labels?.[LABELS.request] ?? '';
    const address = addressOf(instance) ?? annotationOf(machine, 'address');
    const failureDomain = annotationOf(machine, 'zone');
    return {
      machineRef: this.powerControl.refOf(requestId),
      machineId: requestId,
      requestId,
      addresses: address === undefined ? [] : [address],
      ...(failureDomain !== undefined && { failureDomain }),
      ...(annotationOf(machine, 'linked') === 'true' && { linked: true }),
    };
  }

  private targetOf({ id, machineRef }: WorkRequest): PowerTarget {
    return { requestId: id, machineRef: machineRef ?? this.powerControl.refOf(id) };
  }
}

/** An instance stays until its launcher pod is gone, and a pod on a lost host stays until its Node is. */
function pendingDeletion(observed: Observed): string | undefined {
  if (powerStateOf(observed) === 'absent') {
    return undefined;
  }
  const host = observed.instance?.status?.nodeName;
  return host === undefined
    ? 'the machine to be deleted'
    : `the machine's virt-launcher pod on ${host} to stop (if that host is lost, power it off and then delete its Node)`;
}

function requireMachine({ name, machine }: Observed): Resource {
  if (machine === undefined || machine.metadata.deletionTimestamp !== undefined) {
    throw new ProviderError('DEPENDENCY', `VirtualMachine ${name} was deleted during boot`);
  }
  return machine;
}

const talosListens = (host: string): Promise<boolean> =>
  acceptsConnections({ host, port: TALOS_PORT, timeout: CONNECT_MS });
