import { stringify } from 'yaml';
import { GIB } from '../shared/units';
import { checkOffline } from '../templates/check-offline';
import { parseTemplate } from '../templates/parse-template';
import { checkClassVolumes, listClassVolumes } from './check-volumes';

const DATA = 'disk.serial == "quorate-data"';
const volume = (match: string, minSize: string, more: object = {}): object => ({
  apiVersion: 'v1alpha1',
  kind: 'UserVolumeConfig',
  name: 'data',
  provisioning: { diskSelector: { match }, minSize },
  ...more,
});
const system = (name: string, provisioning: object): object => ({
  apiVersion: 'v1alpha1',
  kind: 'VolumeConfig',
  name,
  provisioning,
});
const DIRECTORY = {
  apiVersion: 'v1alpha1',
  kind: 'UserVolumeConfig',
  name: 'files',
  volumeType: 'directory',
};

const template = (documents: readonly object[], diskEncryption = false): string =>
  [
    {
      kind: 'Cluster',
      name: 'shop',
      kubernetes: { version: 'v1.34.3' },
      talos: { version: 'v1.14.2' },
      features: { diskEncryption },
    },
    { kind: 'ControlPlane', managed: { enabled: true } },
    {
      kind: 'Workers',
      machineClass: { name: 'mine', size: 1 },
      patches: documents.map((inline, index) => ({ name: `p${index}`, inline })),
    },
  ]
    .map((document) => stringify(document))
    .join('---\n');

function reasonsOf(text: string, [disk = 0, data]: readonly number[]): string[] {
  const { spec, violations } = parseTemplate({ text });
  expect(violations).toEqual([]);
  const shape = { cpus: 2, memoryBytes: GIB, diskBytes: disk * GIB, dataDiskBytes: data && data * GIB };
  return checkClassVolumes(spec!, listClassVolumes(spec!, '1.14.2'), new Map([['mine', shape]])).map(
    ({ reason }) => reason,
  );
}

test.each<[string, object[], number[], RegExp[]]>([
  ['no volume', [], [20], []],
  ['a directory', [DIRECTORY], [20], []],
  ['a volume that fits its data disk', [volume(DATA, '4GiB')], [20, 5], []],
  [
    'a volume for a data disk that the class lacks',
    [volume(DATA, '1GiB')],
    [20],
    [/mine has no data disk.* data/],
  ],
  ['a volume for any other disk', [volume('!system_disk', '1GiB')], [20], [/no data disk/]],
  ...[
    "disk.dev_path == '/dev/sdb'",
    'disk.wwid == "naa.5000"',
    'disk.model.startsWith("Samsung")',
    'disk.transport == "nvme"',
  ].map((selector): [string, object[], number[], RegExp[]] => [
    `a large volume with the selector ${selector}, on a class with one disk`,
    [volume(selector, '100GiB')],
    [20],
    [/mine has only one disk, so the disk selector of data may match nothing/],
  ]),
  [
    'a small volume on /dev/sdb behind a limited EPHEMERAL, on a class with one disk',
    [system('EPHEMERAL', { maxSize: '8GiB' }), volume("disk.dev_path == '/dev/sdb'", '5GiB')],
    [20],
    [/only one disk/],
  ],
  ['a volume that is too large', [volume(DATA, '100GiB')], [20, 5], [/5 GiB on its data disk, but 100 GiB/]],
  [
    'two volumes that fit only alone',
    [volume(DATA, '3GiB'), volume(DATA, '3GiB', { name: 'more' })],
    [20, 5],
    [/6 GiB are needed for data, more/],
  ],
  ['a volume that fits one of the disks', [volume('disk.transport == "virtio"', '30GiB')], [20, 50], []],
  [
    'a volume that fits neither disk',
    [volume('disk.transport == "virtio"', '60GiB')],
    [20, 50],
    [/larger disk/],
  ],
  [
    'an EPHEMERAL that is too large',
    [system('EPHEMERAL', { minSize: '100GiB' })],
    [20],
    [/system disk.* EPHEMERAL/],
  ],
  [
    'an EPHEMERAL on the data disk',
    [system('EPHEMERAL', { diskSelector: { match: DATA }, minSize: '40GiB' })],
    [20, 50],
    [],
  ],
  ['a disk that is too small for Talos', [], [3], [/0.8 GiB on its system disk, but 2 GiB/]],
  [
    'a volume behind an EPHEMERAL without a limit',
    [volume('system_disk', '1GiB')],
    [20],
    [/EPHEMERAL fills/],
  ],
  [
    'a volume behind a limited EPHEMERAL',
    [system('EPHEMERAL', { maxSize: '8GiB' }), volume('system_disk', '1GiB')],
    [20],
    [],
  ],
])('%s', (_, documents, disks, reasons) => {
  expect(reasonsOf(template(documents), disks)).toEqual(reasons.map((one) => expect.stringMatching(one)));
});

describe('with disk encryption', () => {
  const encryption = { provider: 'luks2', keys: [{ slot: 0, nodeID: {} }] };

  test.each<[string, object, string[]]>([
    ['a user volume is named', volume(DATA, '1GiB'), ['data']],
    ['a partition for logs is named', system('LOG', { maxSize: '1GiB' }), ['LOG']],
    [
      'a disk of machine.disks is named',
      { machine: { disks: [{ device: '/dev/sdb', partitions: [{ mountpoint: '/var/a' }] }] } },
      ['/dev/sdb'],
    ],
    ['a volume with its own encryption is not named', volume(DATA, '1GiB', { encryption }), []],
    ['a directory is not named', DIRECTORY, []],
    ['a limited EPHEMERAL is not named', system('EPHEMERAL', { maxSize: '8GiB' }), []],
  ])('%s', async (_, document, names) => {
    const namedIn = async (text: string): Promise<unknown[]> => {
      const { warnings, violations } = await checkOffline({ text, files: {} });
      expect(violations).toEqual([]);
      return warnings
        .filter(({ code }) => code === 'VOLUME_NOT_ENCRYPTED')
        .map(({ reason }) => reason.split(' ')[1]);
    };
    expect(await namedIn(template([document], true))).toEqual(names);
    expect(await namedIn(template([document]))).toEqual([]);
  });

  test('a data disk without a volume is named', () => {
    expect(reasonsOf(template([], true), [20, 5])).toEqual([expect.stringContaining('does not cover')]);
    expect(reasonsOf(template([]), [20, 5])).toEqual([]);
  });
});
