/** A Proxmox cluster, real or fake, with a pool that belongs to the stage. Its machines' joins are simulated. */
import { randomUUID } from 'node:crypto';
import { optionsOf, type Settings } from '../../src/agent/add-proxmox/add-proxmox';
import { SCHEMATIC, TALOS_VERSION } from '../../src/agent/check/local-provider-service';
import { readHosts } from '../../src/agent/providers/proxmox/cluster-view';
import { OwnedVm } from '../../src/agent/providers/proxmox/owned-vm';
import { ProxmoxApi } from '../../src/agent/providers/proxmox/proxmox-api';
import { ProxmoxConnections } from '../../src/agent/providers/proxmox/proxmox-connection';
import type { ProxmoxAccess, SiteOptions } from '../../src/agent/providers/proxmox/proxmox-options';
import { ProxmoxProvider } from '../../src/agent/providers/proxmox/proxmox-provider';
import { findStorage, readStorages } from '../../src/agent/providers/proxmox/read-host';
import { GIB, MIB } from '../../src/agent/providers/proxmox/vm-config';
import { VmFinder, type Machine } from '../../src/agent/providers/proxmox/vm-finder';
import type { InventoryMachine, LeasedWork, WorkRequest } from '../../src/agent/sdk/infra-provider';

export const SITE = 'quorate-test';
export const NEVER = new AbortController().signal;
const WAIT_MS = 90_000;

export interface LabMachine {
  readonly request: WorkRequest;
  readonly reported: InventoryMachine;
  readonly vm: OwnedVm;
}

export class Lab {
  readonly options: SiteOptions;
  readonly provider: ProxmoxProvider;
  private readonly connections: ProxmoxConnections;
  private readonly refs = new Map<string, string>();

  constructor(
    private readonly settings: Settings,
    private readonly imageFactory: string,
    readonly pollMs = 1_000,
    readonly connect = (access: ProxmoxAccess): ProxmoxConnections => new ProxmoxConnections(access),
  ) {
    this.options = this.optionsWith({});
    this.connections = this.connect(this.options);
    this.provider = this.newProvider();
  }

  get api(): ProxmoxApi {
    return new ProxmoxApi(this.options, this.connections, NEVER, this.pollMs);
  }

  optionsWith(changes: Settings): SiteOptions {
    return { ...optionsOf({ ...this.settings, ...changes }, this.imageFactory), site: SITE };
  }

  /** Another agent, which remembers nothing. */
  newProvider(changes: Settings = {}): ProxmoxProvider {
    const options = { ...this.optionsWith(changes), pollMs: this.pollMs, firewallDelayMs: 0 };
    return new ProxmoxProvider(options, this.connect(options));
  }

  async hosts(): Promise<string[]> {
    return (await readHosts(this.api)).filter(({ isOnline }) => isOnline).map(({ name }) => name);
  }

  /** The configured URL of each host that has one. */
  async urls(): Promise<Map<string, string>> {
    const urls = new Map<string, string>();
    for (const url of this.options.urls) {
      const entries = await this.apiAt(url).get<{ name: string; local?: number }[]>('/cluster/status');
      urls.set(entries.find(({ local }) => local === 1)?.name ?? url, url);
    }
    return urls;
  }

  apiAt(url: string): ProxmoxApi {
    const access = { ...this.options, urls: [url] };
    return new ProxmoxApi(access, this.connect(access), NEVER, this.pollMs);
  }

  /** The smallest machine. Its join configuration leads nowhere. */
  request(changes: Partial<WorkRequest> = {}): WorkRequest {
    const id = randomUUID();
    return {
      id,
      name: `quorate-test-${id.slice(0, 8)}`,
      shape: { cpus: 1, memoryBytes: 256 * MIB, diskBytes: GIB },
      talosVersion: TALOS_VERSION,
      schematicId: SCHEMATIC,
      attempt: 1,
      peerFailureDomains: [],
      ordinal: 0,
      clusterId: 'first',
      join: {
        kernelArgs: [],
        configDocuments: 'apiVersion: v1alpha1\nkind: SideroLinkConfig\napiUrl: grpc://127.0.0.1:1\n',
      },
      ...changes,
    };
  }

  /** The changes to a request that steer it to the host. */
  async on(host: string): Promise<Partial<WorkRequest>> {
    return { peerFailureDomains: (await this.hosts()).filter((other) => other !== host) };
  }

  /** Provisions a machine, and reports its installation as the server does. */
  async create(changes: Partial<WorkRequest> = {}, provider = this.provider): Promise<LabMachine> {
    const { request, reported } = await this.join(changes, provider);
    await provider.installation.finish?.({ requestId: request.id, machineRef: reported.machineRef }, NEVER);
    const { awaitsInstallation: _, ...installed } = reported;
    return { request, reported: installed, vm: await this.vmOf(request) };
  }

  /** Provisions a machine, which keeps its ISOs. */
  async join(changes: Partial<WorkRequest> = {}, provider = this.provider): Promise<LabMachine> {
    const request = this.request(changes);
    const reported = await provider.provision(this.workOf(request, provider));
    return { request, reported, vm: await this.vmOf(request) };
  }

  private async vmOf({ id }: WorkRequest): Promise<LabMachine['vm']> {
    const vm = await new VmFinder(this.options).find(this.api, id, false);
    if (vm === undefined) {
      throw new Error('the provider reported a machine that has no VM');
    }
    return vm;
  }

  remove(request: WorkRequest, provider = this.provider): Promise<void> {
    return provider.deprovision(this.workOf(request, provider));
  }

  power(action: 'state' | 'on' | 'cycle', { id }: WorkRequest, provider = this.provider): Promise<unknown> {
    return provider.powerControl[action]({ requestId: id, machineRef: this.refs.get(id) ?? '' }, NEVER);
  }

  /** Runs an inventory, and returns what the agent's next heartbeat would say. */
  async audit(provider = this.provider): Promise<{ isIsolated: boolean; problem: string }> {
    await provider.list(NEVER);
    return { isIsolated: provider.isolatesClusters, problem: provider.problem ?? '' };
  }

  async until(what: string, is: () => Promise<boolean>): Promise<void> {
    if (!(await this.api.until(WAIT_MS, is))) {
      throw new Error(`timed out until ${what}`);
    }
  }

  /** All VMs of the stage, including those that only hold a disk. */
  async vms(): Promise<Machine[]> {
    const finder = new VmFinder(this.options);
    return finder.machinesOf(await finder.survey(this.api)).filter(({ isInPool }) => isInPool);
  }

  /** Each ISO image of the storage, as `HOST VOLUME`. */
  async isos(): Promise<string[]> {
    const { api, options } = this;
    const isos: string[] = [];
    for (const host of await this.hosts()) {
      if (findStorage(await readStorages(api, host), options.isoStorage, 'iso') !== undefined) {
        const volumes = await api.get<{ volid: string }[]>(this.isoPathOn(host), { content: 'iso' });
        isos.push(...volumes.map(({ volid }) => `${host} ${volid}`));
      }
    }
    return isos;
  }

  /** Removes the stage's VMs and join ISOs. */
  async cleanUp(): Promise<void> {
    for (const machine of await this.vms()) {
      const vm = new OwnedVm(this.api, machine, machine.identity);
      await vm.stop();
      await vm.destroy();
    }
    await this.removeIsos((iso) => iso.includes(`/quorate-join-${SITE}-`));
  }

  /** Removes the Talos images that the stage downloaded, unless a VM of an agent has one in its drive by now. */
  async removeDownloads(before: readonly string[]): Promise<void> {
    const { vms } = await new VmFinder(this.options).survey(this.api, true);
    const isUsed = (iso: string): boolean =>
      vms.some(({ config }) => config.ide0?.startsWith(iso.split(' ')[1] ?? '') === true);
    const name = `/talos-${TALOS_VERSION}-${SCHEMATIC}-`;
    await this.removeIsos((iso) => iso.includes(name) && !before.includes(iso) && !isUsed(iso));
  }

  private async removeIsos(isUnwanted: (iso: string) => boolean): Promise<void> {
    // All hosts list the images of a shared storage, so the list is read again after each one.
    for (const host of await this.hosts()) {
      for (const iso of (await this.isos()).filter((one) => one.startsWith(`${host} `) && isUnwanted(one))) {
        await this.api.change(
          'DELETE',
          `${this.isoPathOn(host)}/${encodeURIComponent(iso.split(' ')[1] ?? '')}`,
        );
      }
    }
  }

  private isoPathOn(host: string): string {
    return `/nodes/${host}/storage/${this.options.isoStorage}/content`;
  }

  private workOf(request: WorkRequest, provider: ProxmoxProvider): LeasedWork {
    const machineRef = this.refs.get(request.id);
    return {
      request: { ...request, ...(machineRef !== undefined && { machineRef }) },
      signal: NEVER,
      joinedMachineId: async () =>
        (await this.power('state', request, provider)) === 'running' ? request.id : undefined,
      progress: async (_step, _index, _count, _message, ref) => {
        if (ref !== undefined) {
          this.refs.set(request.id, ref);
        }
      },
    };
  }
}
