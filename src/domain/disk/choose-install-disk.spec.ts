import { aDisk } from '../../../test/support/a-disk';
import { chooseInstallDisk, type DiskRequest, type MachineDisk } from './choose-install-disk';

const stick = aDisk('sda', { transport: 'usb', content: 'boot medium' });
const used = aDisk('vda', { content: 'data' });
const GIB = 2 ** 30;

test.each<[string, MachineDisk[], DiskRequest, string]>([
  ['the only internal disk', [aDisk('loop0'), stick, aDisk('nvme0n1')], {}, '/dev/nvme0n1'],
  ['the first virtio disk', [aDisk('vda'), aDisk('vdb', { size: 10 * GIB })], {}, '/dev/vda'],
  [
    'the smallest that is large enough',
    [aDisk('sda'), aDisk('sdb', { size: GIB }), aDisk('sdc', { size: 20 * GIB })],
    {},
    '/dev/sdc',
  ],
  ['an empty disk beside one with data', [used, aDisk('vdb')], {}, '/dev/vdb'],
  ['the disk that holds Talos', [aDisk('vda'), aDisk('vdb', { content: 'talos' })], {}, '/dev/vdb'],
  ['a named disk with data', [used], { installDisk: '/dev/vda' }, '/dev/vda'],
  [
    'a named symlink',
    [aDisk('sda', { symlinks: ['/dev/disk/by-id/x'] })],
    { installDisk: '/dev/disk/by-id/x' },
    '/dev/disk/by-id/x',
  ],
  [
    'a selected disk other than the boot medium',
    [stick, used],
    { installDiskSelector: 'disk.size > 1u * GB' },
    '/dev/vda',
  ],
])('chooses %s', async (_, disks, request, path) => {
  expect(await chooseInstallDisk(disks, request)).toEqual({ path });
});

test.each<[string, MachineDisk[], DiskRequest, string]>([
  [
    'to overwrite data',
    [used],
    {},
    'name the disk to overwrite in a Machine document. Disks: /dev/vda (100 GiB, data)',
  ],
  ['an unprobed disk', [aDisk('vda', { content: 'unknown' })], {}, 'no empty internal disk'],
  ['a USB disk', [aDisk('sda', { transport: 'usb' })], {}, 'no empty internal disk'],
  ['a named boot medium', [stick, used], { installDisk: '/dev/sda' }, '/dev/sda is not a usable disk'],
  ['a disk that does not exist', [aDisk('nvme0n1')], { installDisk: '/dev/vda' }, 'Disks: /dev/nvme0n1'],
])('refuses %s', async (_, disks, request, fault) => {
  expect((await chooseInstallDisk(disks, request)).fault).toContain(fault);
});
