/** What the stage does to disposable hosts, as root. The fake has its own implementation. */
import { execFile } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import type { VmPlace } from '../../src/agent/providers/proxmox/owned-vm';
import type { FrameSite } from './frames/frame-site';
import type { FrameCase } from './frames/frame-table';
import { sendFrames } from './frames/send-frames';

/** A storage on which the token has no privileges. */
export const HIDDEN_STORAGE = 'quorate-test-hidden';
/** Proxmox applies firewall changes every ten seconds. */
const FIREWALL_DELAY_MS = 20_000;
const COMMAND_MS = 10 * 60_000;

export interface HostFaults {
  /** The volumes of a VM ID on the host's storage, whether or not the VM exists. */
  volumes(place: VmPlace, storage: string): Promise<string[]>;
  setStorageActive(host: string, storage: string, isActive: boolean): Promise<void>;
  /** Moves a stopped VM's system disk to the hidden storage. */
  moveToHiddenStorage(place: VmPlace): Promise<void>;
  /** Migrates a VM with its local disks, and live if it runs. */
  migrate(place: VmPlace, target: string): Promise<void>;
  /** Deletes a stopped VM's config and leaves its volumes, as removing a lost host does. */
  forgetVm(place: VmPlace, pool: string): Promise<void>;
  /** Runs the command that the provider advises for leftover volumes. */
  destroyWithLeftovers(place: VmPlace): Promise<void>;
  /** Takes the host out of the cluster, while `other` keeps quorum. `cut` drops only Corosync's traffic. */
  breakCorosync(host: string, how: 'stopped' | 'cut', other: string): Promise<void>;
  setGuardRunning(host: string, isRunning: boolean): Promise<void>;
  /** Returns whether each frame of the table arrived, by its title. */
  sendFrames(site: FrameSite, table: readonly FrameCase[]): Promise<Record<string, boolean>>;
  /** Ends all faults. */
  heal(): Promise<void>;
  /** Removes the volumes and the storage that the faults left. The stage's VMs must be gone. */
  cleanUp(): Promise<void>;
}

export class ShellFaults implements HostFaults {
  private cures: (readonly [host: string, command: string])[] = [];
  private removals: (readonly [host: string, command: string])[] = [];

  /** @param command runs its last argument on the host `{host}`, as `ssh` does. */
  constructor(private readonly command: string) {}

  readonly run = (host: string, command: string, stdin = ''): Promise<string> =>
    new Promise((resolve, reject) => {
      const args = ['-c', `${this.command.replaceAll('{host}', host)} "$1"`, 'sh', command];
      const child = execFile('sh', args, { timeout: COMMAND_MS }, (error, stdout, stderr) =>
        error === null
          ? resolve(stdout)
          : reject(new Error(`\`${command}\` failed on ${host}: ${stderr.trim()}`)),
      );
      child.stdin?.on('error', () => undefined).end(stdin);
    });

  async volumes({ host, vmid }: VmPlace, storage: string): Promise<string[]> {
    const table = await this.run(host, `pvesm list ${storage} --vmid ${vmid}`);
    return table.match(/^\S+:\S+/gm) ?? [];
  }

  async setStorageActive(host: string, storage: string, isActive: boolean): Promise<void> {
    this.cures.push([host, `pvesm set ${storage} --disable 0`]);
    await this.run(host, `pvesm set ${storage} --disable ${Number(!isActive)}`);
  }

  async moveToHiddenStorage({ host, vmid }: VmPlace): Promise<void> {
    const folder = `/var/lib/${HIDDEN_STORAGE}`;
    await this.run(host, `pvesm add dir ${HIDDEN_STORAGE} --path ${folder} --content images --nodes ${host}`);
    this.removals.push([host, `pvesm remove ${HIDDEN_STORAGE} && rm -r ${folder}`]);
    await this.run(host, `qm disk move ${vmid} scsi0 ${HIDDEN_STORAGE} --delete 1`);
  }

  async migrate({ host, vmid }: VmPlace, target: string): Promise<void> {
    // Proxmox prints the reasons for a refusal to its standard output.
    await this.run(host, `qm migrate ${vmid} ${target} --online --with-local-disks >&2`);
  }

  async forgetVm({ host, vmid }: VmPlace, pool: string): Promise<void> {
    this.removals.push([host, `qm create ${vmid} && qm destroy ${vmid} --destroy-unreferenced-disks 1`]);
    await this.run(
      host,
      `pveum pool modify ${pool} --vms ${vmid} --delete 1 && rm /etc/pve/qemu-server/${vmid}.conf`,
    );
  }

  async destroyWithLeftovers({ host, vmid }: VmPlace): Promise<void> {
    await this.run(host, `qm destroy ${vmid} --destroy-unreferenced-disks 1`);
  }

  async breakCorosync(host: string, how: 'stopped' | 'cut', other: string): Promise<void> {
    const table = 'inet quorate_test';
    const chains = ['input', 'output'].map(
      (hook) => `chain ${hook} { type filter hook ${hook} priority -10; udp dport 5405-5412 drop; }`,
    );
    if (how === 'stopped') {
      this.cures.push([host, 'systemctl start corosync']);
      await this.run(host, 'systemctl stop corosync');
    } else {
      this.cures.push([host, `nft delete table ${table}`]);
      await this.run(host, 'nft -f -', `table ${table} {\n${chains.join('\n')}\n}\n`);
    }
    // The last of two hosts has quorum only once it expects no other vote, which Corosync refuses until it has noticed.
    const isQuorate = "corosync-quorumtool -s | grep -q '^Quorate: *Yes'";
    const hasNoticed = `! corosync-quorumtool -l | grep -qw ${host}`;
    await this.run(
      other,
      `for n in $(seq 60); do ${hasNoticed} && { ${isQuorate} || pvecm expected 1; } && break; sleep 1; done`,
    );
    // Before a change, Proxmox checks quorum by this link's mode, which the kernel caches for a second.
    const isWritable = 'find /etc/pve/local -maxdepth 0 -perm -200 | grep -q .';
    await this.run(other, `for n in $(seq 60); do ${isWritable} && break; sleep 1; done`);
    this.cures.push([host, `for n in $(seq 60); do ${isQuorate} && break; sleep 1; done`]);
  }

  async setGuardRunning(host: string, isRunning: boolean): Promise<void> {
    this.cures.push([host, 'systemctl start quorate-guard']);
    await this.run(host, `systemctl ${isRunning ? 'start' : 'stop'} quorate-guard`);
  }

  async sendFrames(site: FrameSite, table: readonly FrameCase[]): Promise<Record<string, boolean>> {
    await pause(FIREWALL_DELAY_MS);
    return sendFrames(this.run, site, table);
  }

  async heal(): Promise<void> {
    for (const [host, command] of this.cures.splice(0)) {
      await this.run(host, command);
    }
  }

  async cleanUp(): Promise<void> {
    for (const [host, command] of this.removals.splice(0)) {
      await this.run(host, command);
    }
  }
}
