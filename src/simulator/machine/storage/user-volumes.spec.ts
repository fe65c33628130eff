import type { Machine } from '../machine-environment';
import { userVolumes } from './user-volumes';

const GIB = 2 ** 30;

test.each([
  ['disk.serial == "quorate-data"', '4GiB', 'ready'],
  ['!system_disk && disk.size > 1u * GB', '4GiB', 'ready'],
  ['disk.serial == "quorate-data"', '6GiB', '1 have not enough space'],
  ['system_disk', '1GiB', '1 have not enough space'],
  ['disk.transport == "nvme"', '1GiB', 'no disks matched selector'],
])('with a data disk of 5 GiB, a volume on %s of %s has the status "%s"', (match, minSize, status) => {
  const record = {
    diskBytes: 20 * GIB,
    dataDiskBytes: 5 * GIB,
    installedVersion: '1.14.2',
    systemDisk: 'vdb',
  };
  const content = { provisioning: { diskSelector: { match }, minSize } };
  const config = { documents: [{ kind: 'UserVolumeConfig', name: 'data', content }] };
  expect(JSON.stringify(userVolumes({ record, config } as unknown as Machine))).toContain(status);
});
