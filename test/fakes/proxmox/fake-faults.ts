/** The faults of `npm run test:proxmox`, on the fake. */
import type { VmPlace } from '../../../src/agent/providers/proxmox/owned-vm';
import type { FrameSite } from '../../proxmox/frames/frame-site';
import type { FrameCase } from '../../proxmox/frames/frame-table';
import { HIDDEN_STORAGE, type HostFaults } from '../../proxmox/host-faults';
import type { FakeCluster } from './cluster';
import { fakeFrames } from './filter-packet';

export class FakeFaults implements HostFaults {
  constructor(private readonly fake: FakeCluster) {}

  async volumes({ host, vmid }: VmPlace, storage: string): Promise<string[]> {
    return [...this.fake.host(host).volumes].filter((volume) => volume.startsWith(`${storage}:vm-${vmid}-`));
  }

  async setStorageActive(_host: string, storage: string, isActive: boolean): Promise<void> {
    this.fake.hosts.forEach(({ inactiveStorages }) => inactiveStorages[isActive ? 'delete' : 'add'](storage));
  }

  async moveToHiddenStorage({ vmid }: VmPlace): Promise<void> {
    this.fake.moveDisk(this.fake.vms.get(vmid)!, 'scsi0', HIDDEN_STORAGE);
  }

  async migrate({ vmid }: VmPlace, target: string): Promise<void> {
    this.fake.migrate(this.fake.vms.get(vmid)!, target);
  }

  async forgetVm({ vmid }: VmPlace): Promise<void> {
    this.fake.vms.delete(vmid);
  }

  async destroyWithLeftovers({ host, vmid }: VmPlace): Promise<void> {
    const { volumes } = this.fake.host(host);
    await this.fake.destroy(this.fake.vms.get(vmid)!);
    [...volumes]
      .filter((volume) => volume.includes(`:vm-${vmid}-`))
      .forEach((volume) => volumes.delete(volume));
  }

  async breakCorosync(host: string, how: 'stopped' | 'cut'): Promise<void> {
    this.fake.setCorosync(host, how);
  }

  async setGuardRunning(host: string, isRunning: boolean): Promise<void> {
    this.fake.host(host).guard = isRunning ? 'running' : 'stopped';
  }

  async sendFrames(site: FrameSite, table: readonly FrameCase[]): Promise<Record<string, boolean>> {
    return fakeFrames(this.fake, site, table);
  }

  async heal(): Promise<void> {
    for (const host of this.fake.hosts) {
      this.fake.setCorosync(host.name, 'running');
      host.inactiveStorages.clear();
      host.guard = 'running';
    }
  }

  async cleanUp(): Promise<void> {
    this.fake.hosts.forEach(({ volumes }) => volumes.clear());
  }
}
