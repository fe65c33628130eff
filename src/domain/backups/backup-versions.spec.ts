import { backupVersions } from './backup-versions';

const NEW = { talosVersion: '1.14.2', kubernetesVersion: '1.37.0' };
const OLD = { talosVersion: '1.13.9', kubernetesVersion: '1.36.3' };

test.each([
  ['before an upgrade has the old versions', [OLD, OLD], OLD],
  ['beside a machine that never had a config has the old versions', [OLD, { ...NEW, isBlank: true }], OLD],
  ['during an upgrade has the new ones', [OLD, NEW], NEW],
  [
    "beside a machine of unknown versions has the template's",
    [OLD, { talosVersion: undefined, kubernetesVersion: '' }],
    NEW,
  ],
])('a backup %s', (_, machines, versions) => {
  expect(backupVersions(NEW, machines)).toEqual(versions);
});
