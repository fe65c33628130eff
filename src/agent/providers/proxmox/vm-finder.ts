/** Finds VMs by UUID on all hosts. A VM counts as absent only if every VM that it could be was read. */
import { ProviderError } from '../../sdk/infra-provider';
import { findViewDoubt, readGuests, readView, type ClusterView, type Guest, type Host } from './cluster-view';
import { OwnedVm, readConfig, type VmPlace } from './owned-vm';
import { inBatches, ProxmoxError, type ProxmoxApi } from './proxmox-api';
import type { SiteOptions } from './proxmox-options';
import { identityOf, uuidOf, type VmConfig, type VmIdentity } from './vm-config';

/** A VM that is being created, destroyed or migrated can be read again soon. */
const ATTEMPTS = 10;

export interface ReadVm extends VmPlace {
  readonly isInPool: boolean;
  readonly config: VmConfig;
  readonly identity: VmIdentity | undefined;
}

/** A VM that could be one of this provider's, but whose UUID is unknown. */
interface UnreadVm {
  readonly reason: string;
  readonly cause: 'offline' | 'creating' | 'error';
}

export interface Survey extends ClusterView {
  readonly vms: readonly ReadVm[];
  readonly unread: readonly UnreadVm[];
}

export interface Machine extends ReadVm {
  readonly identity: VmIdentity;
}

export class VmFinder {
  /** The ID that each machine last had. It only says where to look first. */
  private readonly lastIds = new Map<string, number>();
  /** The IDs that new VMs get. */
  private readonly ids: ReadonlySet<number>;
  /** The IDs that may be a machine's, until Proxmox confirms that they are free. */
  private readonly expectedIds: Set<number>;

  constructor(private readonly options: SiteOptions) {
    this.ids = new Set(options.range.addresses.map((_, n) => options.firstVmId + n));
    this.expectedIds = new Set(this.ids);
  }

  /** The machines of this site, including those that were moved out of the pool. */
  machinesOf({ vms }: Survey): Machine[] {
    return vms.filter((vm): vm is Machine => vm.identity?.site === this.options.site);
  }

  /** Without the VMs that only hold a kept disk or a record of leftovers. */
  liveMachinesOf(survey: Survey): Machine[] {
    return this.machinesOf(survey).filter(({ identity }) => identity.keptUntil === undefined);
  }

  /**
   * Reads the VMs that are in the pool or have one of this provider's IDs.
   * @param isThorough also reads all other VMs, and checks every ID for a VM that the token cannot see.
   */
  async survey(api: ProxmoxApi, isThorough = false): Promise<Survey> {
    const { hosts, guests } = await readView(api);
    const { ids } = this;
    const isCandidate = ({ pool, vmid }: Guest): boolean => pool === this.options.pool || ids.has(vmid);
    const vms: ReadVm[] = [];
    const unread: UnreadVm[] = [];
    const wanted = guests.filter((guest) => guest.type === 'qemu' && (isThorough || isCandidate(guest)));
    await inBatches(wanted, async (guest) => {
      const vm = await this.read(api, guest, hosts);
      if ('config' in vm) {
        vms.push(vm);
      } else if (isCandidate(guest)) {
        unread.push(vm);
      }
    });
    const expected = new Set([...this.expectedIds, ...(isThorough ? ids : [])]);
    const unlisted = [...expected].filter((id) => guests.every(({ vmid }) => vmid !== id));
    unread.push(...(await inBatches(unlisted, (id) => this.findHidden(api, id))).flat());
    const survey = { hosts, guests, vms: vms.sort((a, b) => a.vmid - b.vmid), unread };
    this.remember(this.machinesOf(survey));
    return survey;
  }

  /** A survey that the other hosts confirm. It is repeated while they do not, or a VM on an online host cannot be read. */
  async settledSurvey(api: ProxmoxApi, isThorough = false): Promise<Survey> {
    let survey = await this.confirmedSurvey(api, isThorough);
    for (let n = 1; n < ATTEMPTS && survey.unread.some(({ cause }) => cause !== 'offline'); n += 1) {
      await api.pause();
      survey = await this.confirmedSurvey(api, isThorough);
    }
    return survey;
  }

  /**
   * Returns the machine's VM, or undefined if it is absent.
   * @param mayExist false if no agent has begun to create it, so that it cannot be on an offline host.
   * @throws if that is unknown, or if the VM must not be changed.
   */
  async find(api: ProxmoxApi, uuid: string, mayExist = true): Promise<OwnedVm | undefined> {
    const known = await this.findAtLastId(api, uuid);
    if (known !== undefined) {
      return this.own(api, known);
    }
    const { vms, unread } = mayExist ? await this.settledSurvey(api, true) : await this.survey(api);
    const matches = vms.filter(({ config }) => uuidOf(config) === uuid);
    const inPool = matches.filter(({ isInPool }) => isInPool);
    if (inPool.length > 1) {
      const ids = inPool.map(({ vmid }) => vmid).join(' and ');
      throw new ProviderError('DEPENDENCY', `the VMs ${ids} have one UUID; move the copy out of the pool`);
    }
    const vm = inPool[0] ?? matches[0];
    if (vm === undefined && mayExist && unread[0] !== undefined) {
      throw new ProviderError('DEPENDENCY', `cannot tell whether the machine exists: ${unread[0].reason}`);
    }
    return vm && this.own(api, vm);
  }

  private async confirmedSurvey(api: ProxmoxApi, isThorough: boolean): Promise<Survey> {
    const survey = await this.survey(api, isThorough);
    const reason = await findViewDoubt(api, survey, new Set([...this.ids, ...this.expectedIds]));
    if (reason === undefined) {
      return survey;
    }
    api.handOver();
    return { ...survey, unread: [...survey.unread, { cause: 'error', reason }] };
  }

  /** A UUID that several VMs have gets no shortcut, so that `find` sees them all. */
  private remember(machines: readonly Machine[]): void {
    const seen = new Set<string>();
    for (const { identity, vmid } of machines) {
      this.expectedIds.add(vmid);
      if (seen.has(identity.uuid)) {
        this.lastIds.delete(identity.uuid);
      } else {
        this.lastIds.set(identity.uuid, vmid);
      }
      seen.add(identity.uuid);
    }
  }

  private own(api: ProxmoxApi, vm: ReadVm): OwnedVm {
    const { pool, site } = this.options;
    if (!vm.isInPool) {
      const fix = `pveum pool modify ${pool} --vms ${vm.vmid} --allow-move 1`;
      throw new ProviderError('DEPENDENCY', `VM ${vm.vmid} is not in the pool ${pool}; run \`${fix}\``);
    }
    if (vm.identity?.site !== site) {
      const message = `VM ${vm.vmid} has the machine's UUID, but its SMBIOS settings do not name the site ${site}`;
      throw new ProviderError('DEPENDENCY', message);
    }
    return new OwnedVm(api, vm, vm.identity);
  }

  private async findAtLastId(api: ProxmoxApi, uuid: string): Promise<ReadVm | undefined> {
    const id = this.lastIds.get(uuid);
    if (id === undefined) {
      return undefined;
    }
    const { hosts, guests } = await readView(api);
    const guest = guests.find(({ vmid, type }) => vmid === id && type === 'qemu');
    const vm = guest && (await this.read(api, guest, hosts));
    return vm !== undefined && 'config' in vm && vm.isInPool && uuidOf(vm.config) === uuid ? vm : undefined;
  }

  private async read(api: ProxmoxApi, guest: Guest, hosts: readonly Host[]): Promise<ReadVm | UnreadVm> {
    const place = { vmid: guest.vmid, host: guest.node };
    const isInPool = guest.pool === this.options.pool;
    if (!hosts.some(({ name, isOnline }) => name === place.host && isOnline)) {
      return { cause: 'offline', reason: `VM ${place.vmid} is on the offline host ${place.host}` };
    }
    try {
      const config = await readConfig(api, place);
      if (config.lock === 'create' && uuidOf(config) === undefined) {
        // A new VM joins its pool last. One that is already there is being restored from a backup.
        const reason = `VM ${place.vmid} on ${place.host} is locked for creation; if no task is running for it, unlock and destroy it`;
        return { cause: isInPool ? 'error' : 'creating', reason };
      }
      const identity = identityOf(config);
      // Its creation may have ended since the list was read.
      const hasJoinedPool =
        !isInPool && identity?.site === this.options.site && (await this.isInPoolNow(api, place));
      return { ...place, isInPool: isInPool || hasJoinedPool, config, identity };
    } catch (error) {
      if (error instanceof ProxmoxError) {
        return { cause: 'error', reason: error.message };
      }
      throw error;
    }
  }

  private async isInPoolNow(api: ProxmoxApi, place: VmPlace): Promise<boolean> {
    return (await readGuests(api)).some(
      ({ vmid, pool }) => vmid === place.vmid && pool === this.options.pool,
    );
  }

  /** An ACL on one VM or pool can hide a VM from the list, but its ID is still taken. */
  private async findHidden(api: ProxmoxApi, vmid: number): Promise<UnreadVm[]> {
    try {
      await api.get('/cluster/nextid', { vmid });
    } catch (error) {
      if (error instanceof ProxmoxError && error.status === 400) {
        return [{ cause: 'error', reason: `VM ${vmid} exists, but the API token lacks VM.Audit on it` }];
      }
      throw error;
    }
    this.expectedIds.delete(vmid);
    [...this.lastIds].filter(([, id]) => id === vmid).forEach(([uuid]) => this.lastIds.delete(uuid));
    return [];
  }
}
