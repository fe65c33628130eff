/** The state of a fake Proxmox VE cluster of three hosts, and what its administrator can do to it. */
import { createHash, randomBytes, randomUUID } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';

export const GIB = 2 ** 30;
export type Fields = Record<string, string>;

export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly errors?: Fields,
  ) {
    super(message);
  }
}

export const badParameter = (name: string, reason: string): ApiError =>
  new ApiError(400, 'Parameter verification failed.', { [name]: reason });

export interface Iso {
  readonly url?: string;
  readonly content?: Buffer;
  /** When the file was written, in Unix seconds. */
  ctime: number;
}

/**
 * `cut` reports the loss of quorum. `stopped` and `hung` go on reporting quorum, and only the first shows in the service's
 * state. `unstarted` describes the host as a single one.
 */
export type Corosync = 'running' | 'cut' | 'stopped' | 'hung' | 'unstarted';

export interface FakeTask {
  /** Undefined while the task runs. */
  exitStatus?: string;
  readonly log: string[];
}

export interface FakeHost {
  readonly name: string;
  readonly ip: string;
  isOnline: boolean;
  isFirewallRunning: boolean;
  usesNftables: boolean;
  /**
   * A stopped guard leaves its rules in force, but has no markers. That of 0.6.0 is `without-icmp`, and an outdated one does
   * not know service addresses either.
   */
  guard: 'running' | 'without-icmp' | 'outdated' | 'stopped' | 'absent';
  /** While Corosync is not `running`, the host answers from the list of VMs that it had before. */
  corosync: Corosync;
  staleVms?: ReadonlyMap<number, FakeVm>;
  /** Another host takes too long to pass an upload on to this one. */
  hasSlowSsh: boolean;
  /** The names of the servers that it cannot reach. */
  readonly blockedServers: Set<string>;
  cpuFlags: string;
  memoryBytes: number;
  /** What it uses without guests. */
  ownMemoryBytes: number;
  /** The storage is thin, so disks take none of its free space. */
  freeDiskBytes: number;
  totalDiskBytes: number;
  readonly inactiveStorages: Set<string>;
  /** The IDs of the volumes for disks and cloud-init images. */
  readonly volumes: Set<string>;
  /** What LVM prints with each of its commands. */
  lvmWarnings: string[];
  bridges: string[];
  /** By volume ID. No storage for ISOs is shared. */
  readonly isos: Map<string, Iso>;
}

export interface Firewall {
  options: Fields;
  rules: Fields[];
  readonly sets: Map<string, string[]>;
}

export interface FakeVm {
  readonly vmid: number;
  host: string;
  pool?: string;
  /** It is a container. */
  isContainer?: boolean;
  config: Fields;
  /** Options that wait for the next start. */
  pending?: Fields;
  /** The volumes that a snapshot uses. */
  snapshotted?: string[];
  isRunning: boolean;
  /** QEMU's state, if the running VM is halted. */
  halt?: 'paused' | 'io-error' | undefined;
  /** The cluster's statistics are some seconds old. After a live migration, they can show the pause at its end. */
  listedStatus?: string | undefined;
  starts: number;
  uptimeSeconds: number;
  readonly firewall: Firewall;
}

/** What runs inside the VMs. */
export interface Guests {
  /** @param drives the ISOs in the VM's drives. */
  start(vm: FakeVm, drives: readonly Iso[]): Promise<void>;
  stop(vm: FakeVm): Promise<void>;
  destroy(vm: FakeVm): Promise<void>;
}

export const digestOf = (value: unknown): string =>
  createHash('sha1').update(JSON.stringify(value)).digest('hex');

export const uuidOf = ({ config }: FakeVm): string => /uuid=([^,]+)/.exec(config['smbios1'] ?? '')?.[1] ?? '';

export const isMember = ({ isOnline, corosync }: FakeHost): boolean => isOnline && corosync === 'running';

/** The disks and the cloud-init image that a VM's config names. */
export const volumesOf = ({ config, pending = {} }: FakeVm): string[] =>
  [...Object.entries(config), ...Object.entries(pending)]
    .filter(([key]) => /^(scsi|virtio|ide|unused)\d$/.test(key))
    .flatMap(([, value]) => /^[^:,]+:vm-[^,]+/.exec(value)?.[0] ?? []);

/** A detached disk gets the lowest free number. */
export function addUnused(config: Fields, volume: string): void {
  const keys = [...Array(10).keys()].map((n) => `unused${n}`);
  config[keys.find((key) => !(key in config))!] = volume;
}

/** A call in process takes one turn of the event loop, so a task outlasts as many calls on any host. */
const TASK_TURNS = 8;

async function taskDelay(): Promise<void> {
  for (let turn = 0; turn < TASK_TURNS; turn += 1) {
    await nextTurn();
  }
}

export class FakeCluster {
  readonly hosts: FakeHost[] = [1, 2, 3].map((n) => ({
    name: `pve${n}`,
    ip: `198.51.100.1${n}`,
    isOnline: true,
    isFirewallRunning: true,
    usesNftables: false,
    guard: 'running',
    corosync: 'running',
    hasSlowSsh: false,
    blockedServers: new Set(),
    cpuFlags: 'sse4_2 popcnt ssse3 aes avx avx2',
    memoryBytes: 64 * GIB,
    ownMemoryBytes: 2 * GIB,
    freeDiskBytes: 1000 * GIB,
    totalDiskBytes: 1000 * GIB,
    inactiveStorages: new Set(),
    volumes: new Set(),
    lvmWarnings: [],
    bridges: ['vmbr0', 'vmbr1'],
    isos: new Map(),
  }));
  readonly vms = new Map<number, FakeVm>();
  readonly pools = new Set(['quorate']);
  /** The storages for disks that all hosts have in common. Each host still reports the sizes. */
  readonly sharedStorages = new Set<string>();
  /** The SHA-256 fingerprint of the cluster's CA. */
  readonly caFingerprint = randomBytes(32)
    .toString('hex')
    .toUpperCase()
    .replaceAll(/..(?!$)/g, '$&:');
  /** The content type of each storage. */
  readonly storages = new Map([
    ['local-lvm', 'images'],
    ['quorate-iso', 'iso'],
  ]);
  /** What differs from LVM-thin, or from a directory for ISOs, by the storage's name. */
  readonly storageSettings = new Map<string, { type: string; vgname?: string; saferemove?: number }>();
  /** The freed volumes whose task has not finished zeroing them. Each holds its host's lock on its VM's ID. */
  readonly zeroing = new Map<string, { host: string; vmid: number; task: FakeTask }>();
  /** The token's privileges on each path that has an ACL. An empty list is NoAccess. */
  readonly acl = new Map<string, readonly string[]>();
  firewallOptions: Record<string, number> = { enable: 1 };
  release = '9.2';
  readonly roles = new Set<string>();
  /** What differs from a plain bridge, by the bridge's name. */
  readonly bridgeSettings = new Map<string, Record<string, unknown>>();
  /** The zone of each VNet, and the gateway of its subnet. */
  readonly vnets = new Map<string, { zone: string; type: string; bridge?: string; gateway?: string }>();
  readonly tasks = new Map<string, FakeTask>();
  /** The next task of each of these types fails. The last line is its exit status, and the others go to its log. */
  readonly taskFailures = new Map<string, string>();
  private readonly running = new Set<Promise<void>>();

  constructor(private readonly guests: Guests) {}

  get hasQuorum(): boolean {
    return this.hosts.filter(isMember).length > this.hosts.length / 2;
  }

  setCorosync(name: string, corosync: Corosync): void {
    Object.assign(this.host(name), {
      corosync,
      staleVms: corosync === 'running' ? undefined : new Map(this.vms),
    });
  }

  /** The VMs that a host knows of. */
  viewOf({ staleVms }: FakeHost): ReadonlyMap<number, FakeVm> {
    return staleVms ?? this.vms;
  }

  host(name: string): FakeHost {
    const host = this.hosts.find((one) => one.name === name);
    if (host === undefined) {
      throw new ApiError(500, `no such host ${name}`);
    }
    return host;
  }

  /** The nearest ACL at or above the path applies. A VM also has the privileges of its pool. */
  privileges(path: string): readonly string[] {
    const nearest = [...this.acl.keys()]
      .filter((above) => above === '/' || `${path}/`.startsWith(`${above}/`))
      .sort((a, b) => b.length - a.length)[0];
    const own = this.acl.get(nearest ?? '');
    const pool = this.vms.get(Number(/^\/vms\/(\d+)$/.exec(path)?.[1]))?.pool;
    return own?.length === 0 || pool === undefined
      ? (own ?? [])
      : [...(own ?? []), ...this.privileges(`/pool/${pool}`)];
  }

  may(path: string, ...anyOf: string[]): boolean {
    return anyOf.some((privilege) => this.privileges(path).includes(privilege));
  }

  require(path: string, ...anyOf: string[]): void {
    if (!this.may(path, ...anyOf)) {
      throw new ApiError(403, `Permission check failed (${path}, ${anyOf.join('|')})`);
    }
  }

  /** The lowest free ID, even if a destroyed VM had it. */
  nextId(): number {
    const taken = [...this.vms.keys()];
    return [100, ...taken.map((id) => id + 1)].sort((a, b) => a - b).find((id) => !this.vms.has(id)) ?? 100;
  }

  addVm(vmid: number, host: string, config: Fields): FakeVm {
    const firewall = { options: {}, rules: [], sets: new Map<string, string[]>() };
    const vm = { vmid, host, config, isRunning: false, starts: 0, uptimeSeconds: 0, firewall };
    this.vms.set(vmid, vm);
    return vm;
  }

  /** A running VM that Quorate did not create. */
  addForeignVm(vmid = this.nextId(), host = 'pve1', memoryMiB = 1024): FakeVm {
    const config = { name: 'mail', memory: String(memoryMiB), smbios1: `uuid=${randomUUID()}` };
    return Object.assign(this.addVm(vmid, host, config), { isRunning: true });
  }

  /** Adds a storage for disks, on which the token may allocate space unless it is hidden. */
  addStorage(name: string, { isHidden = false } = {}): void {
    this.storages.set(name, 'images');
    this.acl.set(`/storage/${name}`, isHidden ? [] : ['Datastore.AllocateSpace']);
  }

  /** The drive keeps its options. Its volume gets the lowest free number on the new storage. */
  moveDisk(vm: FakeVm, key: string, storage: string, deletesSource = true): void {
    const [source = '', ...options] = vm.config[key]?.split(',') ?? [];
    const { volumes } = this.host(vm.host);
    const target = [...Array(volumes.size + 1).keys()]
      .map((n) => `${storage}:vm-${vm.vmid}-disk-${n}`)
      .find((one) => !volumes.has(one))!;
    volumes.add(target);
    vm.config[key] = [target, ...options].join(',');
    if (deletesSource) {
      this.free(vm, source);
    } else {
      addUnused(vm.config, source);
    }
  }

  /** Proxmox frees only the volumes that the VM owns. */
  free({ vmid, host }: FakeVm, volume: string): void {
    const { volumes, inactiveStorages } = this.host(host);
    const storage = volume.split(':')[0] ?? '';
    if (inactiveStorages.has(storage)) {
      throw new Error(`storage '${storage}' is not online`);
    }
    if (!volume.includes(`:vm-${vmid}-`)) {
      return;
    }
    if (this.zeroing.has(volume)) {
      throw new Error(`lvrename error: the volume del-${volume.split(':')[1]} already exists`);
    }
    volumes.delete(volume);
    if (this.storageSettings.get(storage)?.saferemove === 1) {
      const name = volume.split(':')[1] ?? '';
      const task = { log: [`zero-out data on image ${name} (/dev/${storage}/del-${name})`] };
      this.tasks.set(this.nextTaskId(host, 'imgdel', ''), task);
      this.zeroing.set(volume, { host, vmid, task });
    }
  }

  finishZeroing(): void {
    this.zeroing.forEach(({ task }) => (task.exitStatus = 'OK'));
    this.zeroing.clear();
  }

  /** @throws while a task that zeroes one of the ID's volumes holds the host's lock on it. */
  lock(host: string, vmid: number): void {
    if ([...this.zeroing.values()].some((one) => one.host === host && one.vmid === vmid)) {
      throw new ApiError(500, `can't lock file '/var/lock/qemu-server/lock-${vmid}.conf' - got timeout`);
    }
  }

  async start(vm: FakeVm): Promise<void> {
    const drives = this.isosOf(vm).map((volume) => {
      const iso = this.host(vm.host).isos.get(volume);
      if (iso === undefined) {
        throw new Error(`the volume ${volume} is missing`);
      }
      return iso;
    });
    await this.guests.start(vm, drives);
    Object.assign(vm, { isRunning: true, starts: vm.starts + 1, uptimeSeconds: 0 });
  }

  async stop(vm: FakeVm): Promise<void> {
    await this.guests.stop(vm);
    Object.assign(vm, { isRunning: false, halt: undefined, listedStatus: undefined });
  }

  /** No guest runs the agent. Proxmox falls back to ACPI for such a guest only since qemu-server 8.3.4. */
  async shutDown(vm: FakeVm, log: string[] = []): Promise<void> {
    if (vm.config['agent'] === '1' && Number(this.release) < 8.4) {
      throw new Error('VM quit/powerdown failed - got timeout');
    }
    if (vm.config['agent'] === '1') {
      log.push(
        `QEMU Guest Agent is not running - VM ${vm.vmid} qga command 'guest-ping' failed - got timeout`,
      );
    }
    await this.stop(vm);
  }

  /** The MTU that the guest is told. Version 8 tells it the bridge's only on request. */
  guestMtu({ config: { net0 = '' } }: FakeVm): number {
    const bridge = this.bridgeSettings.get(/bridge=([^,]+)/.exec(net0)?.[1] ?? '');
    const inherits = /,mtu=1(,|$)/.test(net0) || Number(this.release) >= 9;
    return inherits ? Number(bridge?.['mtu'] ?? 1500) : 1500;
  }

  /** Proxmox removes the VM even if it cannot free its volumes. */
  async destroy(vm: FakeVm, log: string[] = []): Promise<void> {
    await this.guests.destroy(vm);
    log.push(...this.host(vm.host).lvmWarnings);
    for (const volume of volumesOf(vm)) {
      try {
        this.free(vm, volume);
      } catch (error) {
        log.push(`WARN: Could not remove disk '${volume}', check manually: ${(error as Error).message}`);
      }
    }
    this.vms.delete(vm.vmid);
  }

  migrate(vm: FakeVm, host: string): void {
    if (this.isosOf(vm).length > 0) {
      throw new Error(`can't migrate local disk '${this.isosOf(vm)[0]}': local cdrom image`);
    }
    for (const volume of volumesOf(vm)) {
      this.host(vm.host).volumes.delete(volume);
      this.host(host).volumes.add(volume);
    }
    vm.host = host;
    vm.listedStatus = vm.isRunning ? 'paused' : undefined;
  }

  /** Returns the task's ID at once. A failure appears only in its status. */
  startTask(
    host: string,
    type: string,
    id: string,
    work: (log: string[]) => Promise<void> | void,
    undo?: () => void,
  ): string {
    const upid = this.nextTaskId(host, type, id);
    const failure = this.taskFailures.get(type);
    this.taskFailures.delete(type);
    const task: FakeTask = { log: [] };
    this.tasks.set(upid, task);
    const done = taskDelay()
      .then(() => (failure === undefined ? work(task.log) : Promise.reject(new Error(failure))))
      .then(
        () => {
          const warnings = task.log.filter((line) => line.startsWith('WARN: ')).length;
          task.exitStatus = warnings === 0 ? 'OK' : `WARNINGS: ${warnings}`;
          task.log.push(`TASK ${task.exitStatus}`);
        },
        (error: unknown) => {
          undo?.();
          const lines = (error as Error).message.split('\n');
          task.exitStatus = lines.pop() ?? '';
          task.log.push(...lines, `TASK ERROR: ${task.exitStatus}`);
        },
      )
      .then(() => void this.running.delete(done));
    this.running.add(done);
    return upid;
  }

  async finishTasks(): Promise<void> {
    await Promise.all(this.running);
  }

  private nextTaskId(host: string, type: string, id: string): string {
    const pid = (this.tasks.size + 1).toString(16).padStart(8, '0');
    return `UPID:${host}:${pid}:00000001:00000001:${type}:${id}:quorate@pve!agent:`;
  }

  private isosOf({ config }: FakeVm): string[] {
    return Object.values(config).flatMap((value) => /^([^,]+:iso\/[^,]+),media=cdrom/.exec(value)?.[1] ?? []);
  }
}
