/** The state of a fake Proxmox VE cluster of three hosts, and what its administrator can do to it. */
import { createHash, randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';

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
}

export interface FakeHost {
  readonly name: string;
  readonly ip: string;
  isOnline: boolean;
  isFirewallRunning: boolean;
  memoryBytes: number;
  freeDiskBytes: number;
  bridges: string[];
  /** By volume ID. No storage is shared. */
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
  config: Fields;
  isRunning: boolean;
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

export class FakeCluster {
  readonly hosts: FakeHost[] = [1, 2, 3].map((n) => ({
    name: `pve${n}`,
    ip: `198.51.100.1${n}`,
    isOnline: true,
    isFirewallRunning: true,
    memoryBytes: 64 * GIB,
    freeDiskBytes: 1000 * GIB,
    bridges: ['vmbr0', 'vmbr1'],
    isos: new Map(),
  }));
  readonly vms = new Map<number, FakeVm>();
  readonly pools = new Set(['quorate']);
  /** The content type of each storage. */
  readonly storages = new Map([
    ['local-lvm', 'images'],
    ['quorate-iso', 'iso'],
  ]);
  /** The token's privileges on each path that has an ACL. An empty list is NoAccess. */
  readonly acl = new Map<string, readonly string[]>();
  firewallOptions: Record<string, number> = { enable: 1 };
  /** The exit status of each task; undefined while it runs. */
  readonly tasks = new Map<string, string | undefined>();
  /** The next task of each of these types fails with this message. */
  readonly taskFailures = new Map<string, string>();
  private readonly running = new Set<Promise<void>>();

  constructor(private readonly guests: Guests) {}

  get hasQuorum(): boolean {
    return this.hosts.filter(({ isOnline }) => isOnline).length > this.hosts.length / 2;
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
    vm.isRunning = false;
  }

  async destroy(vm: FakeVm): Promise<void> {
    await this.guests.destroy(vm);
    this.vms.delete(vm.vmid);
  }

  migrate(vm: FakeVm, host: string): void {
    if (this.isosOf(vm).length > 0) {
      throw new Error('a VM with an ISO on local storage cannot migrate');
    }
    vm.host = host;
  }

  /** Returns the task's ID at once. A failure appears only in its status. */
  startTask(
    host: string,
    type: string,
    id: string,
    work: () => Promise<void> | void,
    undo?: () => void,
  ): string {
    const pid = (this.tasks.size + 1).toString(16).padStart(8, '0');
    const upid = `UPID:${host}:${pid}:00000001:00000001:${type}:${id}:quorate@pve!agent:`;
    const failure = this.taskFailures.get(type);
    this.taskFailures.delete(type);
    this.tasks.set(upid, undefined);
    const done = pause(2)
      .then(() => (failure === undefined ? work() : Promise.reject(new Error(failure))))
      .then(
        () => 'OK',
        (error: unknown) => {
          undo?.();
          return (error as Error).message;
        },
      )
      .then((status) => {
        this.tasks.set(upid, status);
        this.running.delete(done);
      });
    this.running.add(done);
    return upid;
  }

  async finishTasks(): Promise<void> {
    await Promise.all(this.running);
  }

  private isosOf({ config }: FakeVm): string[] {
    return Object.values(config).flatMap((value) => /^([^,]+:iso\/[^,]+),media=cdrom/.exec(value)?.[1] ?? []);
  }
}
