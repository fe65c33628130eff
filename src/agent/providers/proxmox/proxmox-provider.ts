/** Linked machines in one resource pool of a Proxmox VE cluster. All state is in the VMs. */
import { isIPv4 } from 'node:net';
import { oneAtATime } from '../../../platform/plumbing/one-at-a-time';
import {
  ProviderError,
  type BaseProvider,
  type DomainCapacity,
  type InstallationControl,
  type InventoryMachine,
  type Isolation,
  type LeasedWork,
  type PowerControl,
  type PowerTarget,
  type ServiceAddressControl,
  type Work,
  type WorkRequest,
} from '../../sdk/infra-provider';
import { missingForRejoin } from '../../sdk/installations';
import { takeCensus } from './census';
import { chooseHost } from './choose-host';
import { readHosts } from './cluster-view';
import { createVm } from './create-vm';
import {
  bootAndJoin,
  ejectInstallMedia,
  hasCloudInit,
  hasTalosImage,
  mayHaveBooted,
  type BootOptions,
} from './first-boot';
import { fleetWarnings } from './fleet-warnings';
import { IsoStorage } from './iso-storage';
import { SiteEgress, type Resolve } from './isolation/egress-rules';
import { ServiceFirewalls } from './isolation/service-firewalls';
import { SiteIsolation } from './isolation/site-isolation';
import { applyLimits } from './limits';
import type { OwnedVm, VmPlace } from './owned-vm';
import { inBatches, ProxmoxApi } from './proxmox-api';
import { ProxmoxConnections } from './proxmox-connection';
import { forRole, placementOf, type PlacementOptions, type SiteOptions } from './proxmox-options';
import { destroyVm, removeVm } from './remove-vm';
import { addressOf, type VmConfig } from './vm-config';
import { VmFinder, type Machine, type Survey } from './vm-finder';
import { attachCloudInit } from './volumes';
import { measureCapacity } from './measure-capacity';

const STEPS = 3;

export interface ProxmoxProviderOptions extends SiteOptions, BootOptions {
  readonly pollMs?: number;
  readonly resolve?: Resolve;
}

export class ProxmoxProvider implements BaseProvider {
  readonly supportsDataDisks = true;
  readonly supportsClosedDomains = true;
  readonly powerControl: PowerControl = {
    state: async (target, signal) => (await this.findLive(target, signal))?.powerState() ?? 'absent',
    on: async (target, signal) => (await this.findLive(target, signal))?.start(),
    cycle: async (target, signal) => {
      const vm = await this.findLive(target, signal);
      await vm?.stop();
      await vm?.start();
    },
  };
  readonly installation: InstallationControl = {
    stop: async (target, signal) => (await this.findLive(target, signal))?.stop(),
    finish: async (target, signal) => {
      const vm = await this.findLive(target, signal);
      if (vm !== undefined) {
        await this.finish(this.apiFor(signal), vm);
      }
    },
  };
  readonly serviceAddresses: ServiceAddressControl | undefined;
  /** The faults that the latest inventory found, for the provider's operators. */
  problem: string | undefined;
  private readonly finder: VmFinder;
  private readonly isos: IsoStorage;
  private readonly isolation: SiteIsolation;
  private readonly egress: SiteEgress;
  /** The service addresses in Quorate's latest answer. */
  private assigned: readonly string[] = [];
  /** One change at a time, so that each placement and each firewall counts the machines before it. */
  private readonly inTurn = oneAtATime();

  constructor(
    private readonly options: ProxmoxProviderOptions,
    private readonly connections: ProxmoxConnections = new ProxmoxConnections(options),
  ) {
    this.finder = new VmFinder(options);
    this.isos = new IsoStorage(options);
    this.egress = new SiteEgress(options, options.resolve);
    this.isolation = new SiteIsolation(this.finder, options, this.egress);
    this.serviceAddresses = this.controlServiceAddresses();
  }

  get isolatesClusters(): boolean {
    return this.isolation.level === 'full';
  }

  get partlyIsolatesClusters(): boolean {
    return this.isolation.level === 'partial';
  }

  useIsolation(isolation: Isolation): void {
    this.egress.isolation = isolation;
  }

  async provision(work: LeasedWork): Promise<InventoryMachine> {
    const { request, signal, progress } = work;
    const api = this.apiFor(signal);
    if (request.join === undefined) {
      throw new ProviderError(
        'INVALID_CONFIG',
        'Proxmox machines are linked, but the server has no LINK_URL',
      );
    }
    const vm = (await this.findFor(api, request)) ?? (await this.create(api, work));
    if (vm.identity.keptUntil !== undefined) {
      throw new ProviderError('INVALID_CONFIG', `${vm.label} only holds a kept disk`, { retryable: false });
    }
    await progress('boot', 3, STEPS, 'Waiting for the machine to boot and join', this.refOf(request.id));
    await this.inTurn(() => this.isolation.admit(api, vm));
    const config = await vm.config();
    const isFinished = request.rejoin !== true && hasCloudInit(config) && !hasTalosImage(config);
    if (isFinished) {
      await vm.start();
      await this.finish(api, vm);
    } else {
      await bootAndJoin(api, vm, this.isos, work, this.options);
    }
    return this.describe(request.id, vm.place, await vm.config());
  }

  async deprovision({ request, signal }: Work): Promise<void> {
    const api = this.apiFor(signal);
    const vm = await this.findFor(api, request);
    if (vm !== undefined && vm.identity.keptUntil === undefined) {
      await removeVm(api, vm, request, this.options);
    }
    for (const { name, isOnline } of await readHosts(api)) {
      if (isOnline) {
        await this.isos.removeJoin(api, name, request.id);
      }
    }
  }

  /** Also repairs the firewalls and limits, and updates `isolatesClusters` and `problem`. */
  async list(signal: AbortSignal): Promise<readonly InventoryMachine[]> {
    const api = this.apiFor(signal);
    try {
      const survey = await this.inTurn(() => this.audit(api));
      const unread = survey.unread.find(({ cause }) => cause !== 'creating');
      if (unread !== undefined) {
        throw new ProviderError('DEPENDENCY', `the inventory is paused: ${unread.reason}`);
      }
      return this.finder.liveMachinesOf(survey).map((vm) => this.describe(vm.identity.uuid, vm, vm.config));
    } catch (error) {
      this.problem =
        error instanceof ProviderError ? error.message : 'the inventory failed; see the agent log';
      throw error;
    }
  }

  /** Reports the workers' storage, which only their agents set apart. */
  async capacity(signal: AbortSignal): Promise<readonly DomainCapacity[]> {
    const api = this.apiFor(signal);
    const census = await takeCensus(api, await this.finder.survey(api));
    return measureCapacity(api, census, this.assigned, this.placement());
  }

  /** Also removes the join ISOs that no machine needs, such as one on a host that was offline, and expired ones. */
  async removeExpiredDisks(signal: AbortSignal): Promise<void> {
    const api = this.apiFor(signal);
    const hosts = (await readHosts(api)).filter(({ isOnline }) => isOnline);
    // Listed first: a VM is created before its ISO, so the survey has the VM of every ISO that is in use.
    const joins = await inBatches(hosts, async ({ name }) =>
      (await this.isos.listJoins(api, name)).map((join) => ({ ...join, host: name })),
    );
    const survey = await this.finder.settledSurvey(api);
    const booting = this.finder.liveMachinesOf(survey).filter(({ config }) => !hasCloudInit(config));
    for (const { host, uuid, isExpired } of joins.flat()) {
      const isInUse = booting.some(({ identity }) => identity.uuid === uuid);
      if (isInUse && isExpired) {
        await this.ejectJoin(api, uuid);
      }
      if (!isInUse || isExpired) {
        await this.isos.removeJoin(api, host, uuid);
      }
    }
    for (const { identity, isInPool } of this.finder.machinesOf(survey)) {
      if (isInPool && Date.parse(identity.keptUntil ?? '') <= Date.now()) {
        const vm = await this.finder.find(api, identity.uuid);
        if (vm?.identity.keptUntil !== undefined && (await vm.powerState()) === 'stopped') {
          await destroyVm(api, vm, this.options);
        }
      }
    }
  }

  private placement(isControlPlane?: boolean): PlacementOptions {
    return placementOf(this.options, this.egress.isolation?.isStrict === true, isControlPlane);
  }

  private controlServiceAddresses(): ServiceAddressControl | undefined {
    const { serviceRange } = this.options;
    const [first] = serviceRange;
    if (first === undefined) {
      return undefined;
    }
    const firewalls = new ServiceFirewalls(this.finder, this.options, this.egress);
    return {
      range: { first, last: serviceRange.at(-1) ?? first },
      assign: (all, signal) => {
        this.assigned = all.map(({ address }) => address);
        return this.inTurn(() => firewalls.assign(this.apiFor(signal), all));
      },
      list: (signal) => firewalls.list(this.apiFor(signal)),
    };
  }

  private async finish(api: ProxmoxApi, vm: OwnedVm): Promise<void> {
    await ejectInstallMedia(vm, forRole(this.options, vm.identity.isControlPlane).storage);
    await this.isos.removeJoin(api, vm.place.host, vm.identity.uuid);
  }

  /** A VM cannot start while its drive names a missing ISO. It keeps the Talos image. */
  private async ejectJoin(api: ProxmoxApi, uuid: string): Promise<void> {
    const vm = await this.finder.find(api, uuid);
    if (vm !== undefined && (await vm.config()).ide2?.includes(uuid) === true) {
      await attachCloudInit(vm, forRole(this.options, vm.identity.isControlPlane).storage, {});
    }
  }

  private async create(api: ProxmoxApi, { request, progress }: Work): Promise<OwnedVm> {
    if (request.rejoin === true) {
      throw missingForRejoin();
    }
    const options = this.placement(request.controlPlane);
    await progress('fetch-image', 1, STEPS, `Downloading the Talos ${request.talosVersion} image`);
    // No VM is created for an image that does not exist. The host is chosen again after the download.
    const census = await takeCensus(api, await this.finder.survey(api));
    const host = await chooseHost(api, census, request, options);
    await this.isos.fetchTalos(api, host, request);
    // From here on, the reference tells later attempts that a VM may exist.
    await progress('create-machine', 2, STEPS, 'Creating the machine', this.refOf(request.id));
    const { reservedAddresses = [] } = request;
    await this.inTurn(() =>
      createVm(api, this.finder, request, [...this.assigned, ...reservedAddresses], options),
    );
    const vm = await this.finder.find(api, request.id);
    if (vm === undefined) {
      throw new ProviderError('DEPENDENCY', 'the new VM was deleted before it booted');
    }
    return vm;
  }

  private async audit(api: ProxmoxApi): Promise<Survey> {
    const survey = await this.finder.settledSurvey(api).catch((error: unknown) => {
      this.isolation.level = 'none';
      throw error;
    });
    const mayRun = ({ config }: Machine): boolean => mayHaveBooted(config);
    const problems = [
      ...(await this.isolation.audit(api, survey, mayRun)),
      ...(await applyLimits(api, this.finder.liveMachinesOf(survey), this.options.workerLimits)),
      ...(await fleetWarnings(api, this.finder.machinesOf(survey), survey)),
    ];
    this.problem = problems.join('; ') || undefined;
    return survey;
  }

  private findFor(api: ProxmoxApi, { id, machineRef }: WorkRequest): Promise<OwnedVm | undefined> {
    this.refuseOtherSite(id, machineRef);
    return this.finder.find(api, id, machineRef !== undefined);
  }

  /** A VM that only holds a kept disk is not a machine. */
  private async findLive(target: PowerTarget, signal: AbortSignal): Promise<OwnedVm | undefined> {
    this.refuseOtherSite(target.requestId, target.machineRef);
    const vm = await this.finder.find(this.apiFor(signal), target.requestId);
    return vm?.identity.keptUntil === undefined ? vm : undefined;
  }

  /** A machine that is missing here may exist on another agent's infrastructure. */
  private refuseOtherSite(requestId: string, machineRef: string | undefined): void {
    if (machineRef !== undefined && machineRef !== this.refOf(requestId)) {
      const message = `${machineRef} was created by another type of provider, or with a different AGENT_SITE`;
      throw new ProviderError('DEPENDENCY', message);
    }
  }

  private describe(uuid: string, { host }: VmPlace, config: VmConfig): InventoryMachine {
    return {
      machineRef: this.refOf(uuid),
      machineId: uuid,
      requestId: uuid,
      addresses: [addressOf(config) ?? ''].filter((address) => isIPv4(address)),
      failureDomain: host,
      linked: true,
      ...(hasTalosImage(config) && { awaitsInstallation: true }),
    };
  }

  private refOf(uuid: string): string {
    return `proxmox.${this.options.site}.${uuid}`;
  }

  private apiFor(signal: AbortSignal): ProxmoxApi {
    return new ProxmoxApi(this.options, this.connections, signal, this.options.pollMs);
  }
}
