import { parse } from 'yaml';
import type { ClusterSpec } from '../../clusters/cluster-spec';
import { GIB } from '../../shared/units';
import { parseTemplate } from '../parse-template';
import type { ConversionTarget } from './conversion-target';
import { convertToManaged } from './convert-to-managed';

const [A, B] = [1, 2].map((n) => `aaaaaaaa-0000-4000-8000-00000000000${n}`) as [string, string];
const TARGET: ConversionTarget = {
  available: [
    { name: 'small', kind: 'offered', shape: { cpus: 2, memoryBytes: 4 * GIB, diskBytes: 20 * GIB } },
    { name: 'big', kind: 'provider' },
    { name: 'rack', kind: 'selector' },
  ],
  usualClass: 'small',
  machineIds: [],
  talosReleases: ['1.13.9', '1.13.2', '1.12.11'],
};
const template = (workers: string, talos = 'v1.13.2'): string =>
  `kind: Cluster\nname: a\nkubernetes: {version: v1.34.1}\ntalos: {version: ${talos}}\n---\nkind: ControlPlane\nmachineClass: {name: cp, size: 3}\n---\nkind: Workers\n${workers}\n`;
const ofClass = (name: string, size: number | string = 2): string =>
  `machineClass: {name: ${name}, size: ${size}}`;
const NAMED = `machines: [${A}, ${B}]`;

function convert(text: string, more: Partial<ConversionTarget> = {}): { spec: ClusterSpec; notes: string[] } {
  const { template: converted, notes, violations } = convertToManaged({ text }, {}, { ...TARGET, ...more });
  expect(violations).toEqual([]);
  return {
    spec: parseTemplate({ text: converted }).spec!,
    notes: notes.slice(1).map(({ action, path, reason }) => `${action} ${path}: ${reason}`),
  };
}

const sourcesOf = ({ workers }: ClusterSpec): string[] =>
  workers.map(({ source }) =>
    source.kind === 'class'
      ? `${source.size} ${source.className}`
      : source.kind === 'machines'
        ? source.machineIds.join()
        : '',
  );
const stored = (className: string): Partial<ConversionTarget> => ({
  existing: {
    talosVersion: '1.13.4',
    workers: [{ name: 'workers', source: { kind: 'class', className, size: 5 } }],
  },
});

test.each<[string, Partial<ConversionTarget>, string[], number]>([
  [ofClass('omni'), {}, ['2 small'], 1],
  [ofClass('rack', 'unlimited'), {}, ['unlimited rack'], 0],
  [ofClass('omni', 'unlimited'), {}, ['1 small'], 2],
  [ofClass('big', 'Unlimited'), {}, ['1 big'], 1],
  [ofClass('GPU_nodes'), { classes: { 'gpu-nodes': 'big' } }, ['2 big'], 1],
  [ofClass('rack'), { classes: { workers: 'big' } }, ['2 big'], 1],
  [ofClass('rack'), { defaultClass: 'big' }, ['2 rack'], 0],
  [ofClass('omni'), { defaultClass: 'big' }, ['2 big'], 1],
  [ofClass('omni'), { keepMachines: true }, ['2 omni'], 0],
  [ofClass('omni'), { usualClass: undefined }, ['2 omni'], 0],
  [ofClass('omni', 'unlimited'), stored('big'), ['5 big'], 2],
  [NAMED, {}, ['2 small'], 1],
  [NAMED, { machineIds: [B] }, [`${A},${B}`], 0],
  [NAMED, { machineIds: [B], ...stored('big') }, ['2 big'], 1],
  [NAMED, { classes: { [B.toUpperCase()]: 'big' } }, ['1 small', '1 big'], 2],
  [NAMED, { classes: { [A]: 'big' }, machineIds: [B] }, [B, '1 big'], 1],
])('workers with %j and %j become %j, with %i notes', (workers, more, sources, count) => {
  const { spec, notes } = convert(template(workers), more);
  expect([sourcesOf(spec), notes.length]).toEqual([sources, count]);
});

test.each([ofClass('big', 'unlimited'), 'machineClass: {name: big, autoscale: {min: 1, max: 4}}'])(
  'workers with %j keep the range of their autoscaled pool',
  (workers) => {
    const source = { kind: 'class', className: 'big', size: 1, autoscale: { min: 1, max: 4 } } as const;
    const existing = { talosVersion: '1.13.4', workers: [{ name: 'workers', source }] };
    expect(convert(template(workers), { existing }).spec.workers.map((set) => set.source)).toEqual([source]);
  },
);

test.each<[string, Partial<ConversionTarget>, string]>([
  ['v1.13.20', {}, '1.13.9'],
  ['v1.13.1', {}, '1.13.9'],
  ['v1.13.0-beta.1', {}, '1.13.9'],
  ['v1.13.2', {}, '1.13.2'],
  ['v1.13', {}, '1.13'],
  ['v1.7.4', {}, '1.7.4'],
  ['v1.13.20', stored('rack'), '1.13.4'],
])('Talos %s with %j becomes %s', (talos, more, expected) => {
  const { spec, notes } = convert(template(ofClass('rack'), talos), more);
  expect([spec.talosVersion, notes.length]).toEqual([expected, Number(talos !== `v${expected}`)]);
});

test('replaced machines leave their shared settings to the set, and every loss is listed', () => {
  const machine = (id: string, own: string): string => `---\nkind: Machine\nname: ${id}
systemExtensions: [siderolabs/iscsi-tools, siderolabs/${own}]\nkernelArgs: [quiet, ${own}=1]\npatches:
  - {name: shared, inline: {machine: {network: {hostname: ${own}}, certSANs: [${own}.test], sysctls: {a: b}}}}
  - {name: own, inline: {machine: {nodeLabels: {a: ${own}}}}}\n`;
  const { spec, notes } = convert(`${template(NAMED)}${machine(A, 'zfs')}${machine(B, 'drbd')}`);
  expect(spec.machines).toEqual([]);
  expect(spec.workers[0]?.systemExtensions).toEqual(['siderolabs/iscsi-tools']);
  expect(spec.workers[0]?.patches.map(({ content }) => parse(content) as unknown)).toEqual([
    { machine: { sysctls: { a: 'b' } } },
    { machine: { install: { extraKernelArgs: ['quiet'] } } },
    { machine: { install: { grubUseUKICmdline: false } } },
  ]);
  for (const lost of [
    `Machine[${A}].patches[shared]: machine.network.hostname`,
    `Machine[${B}].patches[own]`,
    'Workers[workers].kernelArgs',
    'Workers[workers].systemExtensions',
  ]) {
    expect(notes).toContainEqual(expect.stringContaining(`dropped ${lost}:`));
  }
});

test.each([
  ['small', 0],
  ['rack', 1],
])('a patch that names a disk, on class %s, leaves %i patches', (defaultClass, count) => {
  const patch = 'patches: [{name: a, inline: {machine: {install: {disk: /dev/nvme0n1}}}}]';
  expect(
    convert(template(`${ofClass('omni')}\n${patch}`), { defaultClass }).spec.workers[0]?.patches,
  ).toHaveLength(count);
});

test.each([
  [{ classes: { omin: 'big' } }, 'Use one of: workers, cp, omni.'],
  [{ classes: { omni: 'huge' } }, 'Use one of: small, big, rack.'],
  [{ defaultClass: 'huge' }, 'Use one of: small, big, rack.'],
])('the mapping %j is refused with "%s"', (more, remedy) => {
  const conversion = convertToManaged({ text: template(ofClass('omni')) }, {}, { ...TARGET, ...more });
  expect(conversion).toMatchObject({ template: '', violations: [{ remedy }] });
});

test('an inline manifest that the cluster and the control plane both have is kept once', () => {
  const patch =
    'patches: [{name: a, inline: {cluster: {inlineManifests: [{name: ns, contents: "kind: Namespace"}]}}}]';
  const { spec, notes } = convert(template(ofClass('rack')).replaceAll(/\n---/g, `\n${patch}\n---`));
  expect(JSON.stringify(spec).match(/kind: Namespace/g)).toHaveLength(1);
  expect(notes).toEqual([expect.stringContaining('dropped ControlPlane.patches: inline manifest ns')]);
});

const withPatch = (inline: string): string => `patches: [{name: p, inline: ${JSON.stringify(inline)}}]`;
const contentsOf = ({ workers }: ClusterSpec): string =>
  workers.flatMap(({ patches }) => patches.map(({ content }) => content)).join();

test("machines' patches that differ only in comments, quotes and order move to their pool", () => {
  const machine = (id: string, sysctls: string): string =>
    `---\nkind: Machine\nname: ${id}\n${withPatch(`machine:\n  sysctls:\n${sysctls}`)}\n`;
  const text =
    template(NAMED) +
    machine(A, '    vm.swappiness: "7" # for the database\n    fs.file-max: "9"\n') +
    machine(B, "    fs.file-max: '9'\n    vm.swappiness: '7'\n");
  expect(contentsOf(convert(text).spec)).toContain('vm.swappiness');
});

test.each([
  ['machine: {network: {nameservers: [192.168.77.1, 9.9.9.9]}}', '192.168.77.1', '9.9.9.9'],
  ['machine: {time: {servers: ["fd00::1", ntp.example.com]}}', 'fd00::1', 'ntp.example.com'],
  ['machine: {env: {https_proxy: "http://10.0.0.3:3128", no_proxy: 10.0.0.0/8}}', '3128', 'no_proxy'],
  [
    'apiVersion: v1alpha1\nkind: ResolverConfig\nnameservers: [{address: 10.1.1.1}, {address: 9.9.9.9}]',
    '10.1.1.1',
    '9.9.9.9',
  ],
])('an offered class loses the private server in %j, with a note', (patch, lost, kept) => {
  const { spec, notes } = convert(template(`${ofClass('omni')}\n${withPatch(patch)}`));
  expect(contentsOf(spec)).not.toContain(lost);
  expect(contentsOf(spec)).toContain(kept);
  expect(notes).toContainEqual(expect.stringMatching(/^dropped .*original private network/));
});

test("a control plane that runs pods by Talos 1.14's form gets a pool in its place", () => {
  const patch =
    'apiVersion: v1alpha1\nkind: KubeNodeConfig\ntaints: {node-role.kubernetes.io/control-plane: {$patch: delete}}';
  const text = template(ofClass('big'), 'v1.14.2').replace(
    'size: 3}',
    `size: 3}\n${withPatch(patch).replaceAll('$', '$$$$')}`,
  );
  const { workers } = convert(text, { talosReleases: ['1.14.2'] }).spec;
  expect(workers.map(({ name }) => name).sort()).toEqual(['former-control-plane', 'workers']);
  expect(workers.flatMap(({ patches }) => patches)).toEqual([]);
});

const doc = (kind: string, body: string): string => `apiVersion: v1alpha1\nkind: ${kind}\n${body}\n`;

describe('machines with patches of their own', () => {
  const MOUNT = '{destination: /var/disks, source: /var/disks, type: bind, options: [bind, rw]}';
  const convertWith = (a: string[], b: string[]) => {
    const machine = (id: string, patches: string[]): string =>
      `---\nkind: Machine\nname: ${id}\npatches: ${JSON.stringify(patches.map((inline, i) => ({ name: `p${i}`, inline })))}\n`;
    const { spec, notes } = convert(template(NAMED) + machine(A, a) + machine(B, b));
    return {
      kept: spec.workers[0]?.patches.map(({ content }) => parse(content) as unknown),
      dropped: notes.filter((note) => note.startsWith(`dropped Machine[${A}].patches`)),
    };
  };

  test('keep the mount that they share, and a note names the label in which they differ', () => {
    const patch = (rack: string): string =>
      `machine: {nodeLabels: {rack: ${rack}, team: a}, kubelet: {extraMounts: [${MOUNT}]}}`;
    expect(convertWith([patch('r1')], [patch('r2')])).toEqual({
      kept: [{ machine: { nodeLabels: { team: 'a' }, kubelet: { extraMounts: [parse(MOUNT)] } } }],
      dropped: [expect.stringContaining('machine.nodeLabels.rack: the machines of its set have different')],
    });
  });

  test('keep what they share however their patches divide it, unless a later patch overrides it', () => {
    const first = ['machine: {sysctls: {a: x, b: x, c: x}}'];
    const second = ['machine: {sysctls: {a: x, c: x}}', 'machine: {sysctls: {b: x, c: y}}'];
    expect(convertWith(first, second).kept).toEqual([{ machine: { sysctls: { a: 'x', b: 'x' } } }]);
  });

  test('keep a named document only if all of it is the same', () => {
    const service = (name: string, value: string): string =>
      doc('ExtensionServiceConfig', `name: ${name}\nenvironment: [A=a, B=${value}]`);
    const patch = (value: string): string => `${service('same', 'b')}---\n${service('own', value)}`;
    expect(convertWith([patch('1')], [patch('2')]).kept).toEqual([parse(service('same', 'b'))]);
  });
});

describe('a set that moves to a class', () => {
  const convertWith = (patch: string, defaultClass = 'small') =>
    convert(template(ofClass('omni')).replace('\n---', `\n${withPatch(patch)}\n---`), { defaultClass });
  const mirror = (url: string): string =>
    doc('RegistryMirrorConfig', `name: ghcr.io\nendpoints: [{url: "${url}"}]\nskipFallback: true`);
  const firewall = (subnet: string): string =>
    `${doc('NetworkDefaultActionConfig', 'ingress: block')}---\n${doc('NetworkRuleConfig', `name: apid\nportSelector: {ports: [50000], protocol: tcp}\ningress: [{subnet: ${subnet}}]`)}`;
  const volume = (kind: string, name: string, provisioning: string): string =>
    doc(kind, `name: ${name}\nprovisioning: {${provisioning}}`);

  test.each([
    [mirror('http://172.20.0.4:5000'), 'RegistryMirrorConfig'],
    [mirror('http://nas.lan:5000'), 'RegistryMirrorConfig'],
    ['machine: {features: {stableHostname: false}}', 'machine.features.stableHostname'],
    [
      'machine: {registries: {mirrors: {ghcr.io: {endpoints: ["http://[fd00::4]"]}}}}',
      'machine.registries.mirrors.ghcr.io',
    ],
    [firewall('192.168.7.0/24'), 'NetworkDefaultActionConfig'],
    [doc('StaticHostConfig', 'name: 10.1.2.3\nhostnames: [ghcr.io]'), 'StaticHostConfig'],
    [volume('VolumeConfig', 'EPHEMERAL', 'minSize: 100GiB'), 'VolumeConfig.provisioning.minSize'],
    [
      volume('VolumeConfig', 'EPHEMERAL', 'diskSelector: {match: disk.rotational}'),
      'VolumeConfig.provisioning.diskSelector',
    ],
  ])('loses %j if it is offered, and keeps it with a note if it is its own', (patch, field) => {
    const offered = convertWith(patch);
    expect(contentsOf(offered.spec)).toBe('');
    expect(offered.notes).toContainEqual(
      expect.stringContaining(`dropped Workers[workers].patches[p]: ${field}:`),
    );
    expect(offered.notes.filter((note) => note.startsWith('moved'))).toEqual([]);
    const own = convertWith(patch, 'rack');
    expect(contentsOf(own.spec)).not.toBe('');
    expect(own.notes.some((note) => note.startsWith('kept'))).toBe(!field.endsWith('minSize'));
  });

  test.each([
    [
      'machine: {logging: {destinations: [{endpoint: "udp://10.1.2.3:514", format: json_lines}]}}',
      'private network',
    ],
    ['machine: {files: [{op: create, path: /var/a, content: "server=192.168.7.9"}]}', 'private network'],
    ['machine: {kubelet: {clusterDNS: [192.168.7.9]}}', 'private network'],
    [mirror('https://mirror.example.com'), 'reach mirror.example.com'],
    ['machine: {kernel: {modules: [{name: nvidia}]}}', 'hardware'],
    [volume('UserVolumeConfig', 'data', 'diskSelector: {match: disk.rotational}, minSize: 1GB'), 'hardware'],
    [volume('UserVolumeConfig', 'data', 'diskSelector: {match: system_disk}, minSize: 1TiB'), '1024 GiB'],
    ['machine: {sysctls: {vm.nr_hugepages: "2048"}}', "4 GiB of the class's 4 GiB"],
    ['machine: {kubelet: {extraConfig: {systemReserved: {cpu: 2000m}}}}', '2 CPUs'],
  ])('keeps %j with a note about "%s"', (patch, about) => {
    expect(convertWith(patch).notes.filter((note) => note.startsWith('kept'))).toEqual([
      expect.stringContaining(about),
    ]);
  });

  test.each([
    firewall('10.244.0.0/16'),
    'machine: {kubelet: {clusterDNS: [10.96.0.11]}, env: {no_proxy: 10.0.0.0/8}}',
  ])("keeps %j without a note, because it names only the cluster's subnets or exceptions", (patch) => {
    expect(convertWith(patch).notes.filter((note) => /^(kept|dropped)/.test(note))).toEqual([]);
  });
});

test.each([
  [
    '"fd00:10:244::/56", 10.244.0.0/16',
    '"fd00:10:96::/112", 10.96.0.0/12',
    '"fd00:10:96::a"',
    ['clusterDNS', 'podSubnets', 'serviceSubnets'],
  ],
  ['10.244.0.0/16', '10.96.0.0/12', '10.96.0.10', []],
])(
  'the subnets %s and %s with the DNS address %s get a note on IPv6 for %j',
  (pods, services, dns, fields) => {
    const patch = `{cluster: {network: {podSubnets: [${pods}], serviceSubnets: [${services}]}}, machine: {kubelet: {clusterDNS: [${dns}]}}}`;
    const text = template(ofClass('omni')).replace('---', `patches: [{name: p, inline: ${patch}}]\n---`);
    const noted = convert(text).notes.flatMap(
      (note) => /^kept .*\.(\w+): it uses IPv6/.exec(note)?.[1] ?? [],
    );
    expect(noted.sort()).toEqual(fields);
  },
);
