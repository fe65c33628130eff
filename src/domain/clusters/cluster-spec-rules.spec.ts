import { CONTROL_PLANE_SET, type ClusterSpec, type MachineSource, type MachineSetSpec } from './cluster-spec';
import { diffClusterSpec } from './diff-cluster-spec';
import { checkUnavailableFields } from './check-unavailable-fields';
import { listMachineSets } from './list-machine-sets';
import { listTenantPatches } from './list-tenant-patches';
import { refuseImmutableChange } from './refuse-immutable-change';
import { refuseUnavailableChange } from '../templates/refuse-unavailable-change';

const set = (
  name: string,
  role: MachineSetSpec['role'],
  source: MachineSource,
  patches: string[] = [],
): MachineSetSpec => ({
  name,
  role,
  source,
  patches: patches.map((content, i) => ({ name: `${name}-${i}`, content })),
  labels: {},
  annotations: {},
});
const managed: MachineSource = { kind: 'managed', provider: 'default', size: 'm' };
const machines: MachineSource = { kind: 'machines', machineIds: ['a', 'b'] };

function spec(overrides: Partial<ClusterSpec> = {}): ClusterSpec {
  return {
    name: 'demo',
    labels: {},
    annotations: {},
    talosVersion: '1.8.2',
    kubernetesVersion: '1.31.1',
    features: {
      diskEncryption: false,
      enableWorkloadProxy: false,
      useEmbeddedDiscoveryService: false,
      enableNodeAuditSkip: false,
      backupIntervalSeconds: 0,
    },
    patches: [],
    manifests: [],
    controlPlane: set(CONTROL_PLANE_SET, 'control-plane', managed),
    workers: [set('workers', 'worker', machines)],
    machines: [],
    ...overrides,
  };
}

describe('listMachineSets', () => {
  test('takes the replica count from the tier, the machine list or the class size', () => {
    const sets = listMachineSets(
      spec({
        workers: [
          set('w', 'worker', machines),
          set('c', 'worker', { kind: 'class', className: 'x', size: 4 }),
        ],
      }),
    );
    expect(sets.map((s) => [s.name, s.sourceKind, s.replicas])).toEqual([
      [CONTROL_PLANE_SET, 'managed', 3],
      ['w', 'machines', 2],
      ['c', 'class', 4],
    ]);
  });
});

describe('listTenantPatches', () => {
  test('assigns weights by scope, then in template order', () => {
    const patches = listTenantPatches(
      spec({
        patches: [
          { name: 'one', content: 'a' },
          { name: 'two', content: 'b' },
        ],
        workers: [set('w', 'worker', machines, ['c'])],
        machines: [
          {
            machineId: 'm',
            locked: false,
            patches: [{ name: 'own', content: 'd' }],
            labels: {},
            annotations: {},
          },
        ],
      }),
    );
    expect(patches.map((p) => [p.name, p.weight, p.setName ?? p.machineId])).toEqual([
      ['one', 100, undefined],
      ['two', 101, undefined],
      ['w-0', 200, 'w'],
      ['own', 400, 'm'],
    ]);
  });
});

describe('refuseImmutableChange', () => {
  const own = spec({ controlPlane: set(CONTROL_PLANE_SET, 'control-plane', machines) });
  const moved = spec({
    controlPlane: set(CONTROL_PLANE_SET, 'control-plane', { ...managed, provider: 'other' }),
  });
  const byClass = spec({ workers: [set('workers', 'worker', { kind: 'class', className: 'x', size: 1 })] });

  test.each([
    { name: 'the same spec', before: spec(), after: spec(), occupiedSets: ['workers'], codes: [] },
    {
      name: 'managed to own machines',
      before: spec(),
      after: own,
      occupiedSets: [],
      codes: ['MANAGED_IMMUTABLE'],
    },
    {
      name: 'own machines to managed',
      before: own,
      after: spec(),
      occupiedSets: [],
      codes: ['MANAGED_IMMUTABLE'],
    },
    {
      name: 'another provider',
      before: spec(),
      after: moved,
      occupiedSets: [],
      codes: ['PROVIDER_IMMUTABLE'],
    },
    {
      name: 'source of an occupied set',
      before: spec(),
      after: byClass,
      occupiedSets: ['workers'],
      codes: ['SOURCE_IMMUTABLE'],
    },
    {
      name: 'no machine left in a living control plane',
      before: own,
      after: spec({
        controlPlane: set(CONTROL_PLANE_SET, 'control-plane', { kind: 'machines', machineIds: [] }),
      }),
      occupiedSets: [CONTROL_PLANE_SET],
      codes: ['CONTROL_PLANE_EMPTY'],
    },
    { name: 'source of an empty set', before: spec(), after: byClass, occupiedSets: [], codes: [] },
  ])('$name gives the violations $codes', ({ before, after, occupiedSets, codes }) => {
    expect(refuseImmutableChange({ before, after, occupiedSets }).map((v) => v.code)).toEqual(codes);
  });
});

describe('diffClusterSpec', () => {
  test('is empty for equal specs, whatever the order of their keys', () => {
    const { name, ...rest } = spec();
    expect(diffClusterSpec(spec(), { ...rest, name })).toEqual([]);
  });

  test('lists changed paths without patch contents', () => {
    const before = spec({ patches: [{ name: 'p', content: 'secret-one' }] });
    const after = spec({
      kubernetesVersion: '1.31.2',
      patches: [{ name: 'p', content: 'secret-two' }],
      workers: [],
    });
    const changes = diffClusterSpec(before, after);
    expect(changes).toEqual([
      { path: 'kubernetesVersion', change: 'changed', before: '1.31.1', after: '1.31.2' },
      { path: 'patches.p.content', change: 'changed' },
      { path: 'workers.workers', change: 'removed' },
    ]);
    expect(JSON.stringify(changes)).not.toContain('secret-');
  });

  test.each(['constructor', '__proto__'])('reports a patch named %s as added or removed', (name) => {
    const without = spec({ patches: [] });
    const patched = spec({ patches: [{ name, content: '1' }] });
    expect(diffClusterSpec(without, patched)).toEqual([{ path: `patches.${name}`, change: 'added' }]);
    expect(diffClusterSpec(patched, without)).toEqual([{ path: `patches.${name}`, change: 'removed' }]);
  });

  test('reports reordered patches', () => {
    const a = { name: 'a', content: '1' };
    const b = { name: 'b', content: '2' };
    expect(diffClusterSpec(spec({ patches: [a, b] }), spec({ patches: [b, a] }))).toEqual([
      { path: 'patches', change: 'changed', before: 'a, b', after: 'b, a' },
    ]);
  });
});

describe('refuseUnavailableChange', () => {
  const sized = (source: MachineSource): Partial<ClusterSpec> => ({
    controlPlane: set(CONTROL_PLANE_SET, 'control-plane', source),
  });
  test.each([
    ['nothing', {}, []],
    ['workers', { workers: [] }, []],
    ['Talos to a newer version', { talosVersion: '1.8.4' }, []],
    ['Talos back to the running version', { talosVersion: '1.8.1' }, []],
    ['Kubernetes', { kubernetesVersion: '1.31.2' }, []],
    ['the tier', sized({ kind: 'managed', provider: 'default', size: 'l' }), []],
  ])('a change of %s gives the violations %j', (_what, change, expected) => {
    const terms = { before: spec(), after: spec(change), allowUnprotected: false };
    expect(refuseUnavailableChange(terms).map((v) => `${v.path} ${v.code}`)).toEqual(expected);
  });

  test.each([
    ['xs', false, 'BACKUP_REQUIRED'],
    ['xs', true, ''],
    ['m', false, ''],
  ])(
    'a Talos upgrade at size %s with allowUnprotected=%s gives the violation "%s"',
    (size, allowUnprotected, code) => {
      const before = spec(sized({ kind: 'managed', provider: 'default', size }));
      const after = { ...before, talosVersion: '1.8.4' };
      const found = refuseUnavailableChange({ before, after, allowUnprotected });
      expect(found.map((v) => v.code).join()).toBe(code);
    },
  );
});

describe('checkUnavailableFields', () => {
  const { features } = spec();
  const cps = set(CONTROL_PLANE_SET, 'control-plane', managed);
  test.each([
    ['accepts a plain spec', {}, [], []],
    [
      'refuses disk encryption',
      { features: { ...features, diskEncryption: true } },
      ['Cluster.features.diskEncryption'],
      [],
    ],
    [
      'accepts a restore',
      { controlPlane: { ...cps, bootstrapSpec: { clusterUUID: 'u', snapshot: 's' } } },
      [],
      [],
    ],
    ['accepts system extensions', { systemExtensions: ['siderolabs/x'] }, [], []],
    [
      'warns about the workload proxy',
      { features: { ...features, enableWorkloadProxy: true } },
      [],
      ['Cluster.features.enableWorkloadProxy'],
    ],
  ] as [string, Partial<ClusterSpec>, string[], string[]][])('%s', (_what, change, violations, warnings) => {
    const verdict = checkUnavailableFields(spec(change));
    expect({
      violations: verdict.violations.map((v) => v.path),
      warnings: verdict.warnings.map((w) => w.path),
    }).toEqual({ violations, warnings });
  });
});
