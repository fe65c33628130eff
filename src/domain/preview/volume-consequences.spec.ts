import type { ClusterSpec } from '../clusters/cluster-spec';
import { parseTemplate } from '../templates/parse-template';
import { previewRestore } from './dry-run';
import { listLeavingMachines, type RunningMachine } from './leaving-machines';
import { removalConsequences } from './volume-consequences';

const A = '11111111-1111-1111-1111-111111111111';
const B = '22222222-2222-2222-2222-222222222222';
const HEAD =
  'kind: Cluster\nname: demo\nkubernetes: {version: v1.36.2}\ntalos: {version: v1.13.9}\n---\nkind: ControlPlane\nmanaged: {enabled: true, size: xs}\n';
const spec = (pool: string): ClusterSpec =>
  parseTemplate({ text: `${HEAD}---\nkind: Workers\n${pool}` }).spec!;
const ofClass = (name: string, size: number): string => `machineClass: {name: ${name}, size: ${size}}`;
const running = (chosen?: string): RunningMachine[] =>
  Object.entries({ a: A, b: B }).map(([name, id]) => ({
    id,
    name,
    setName: 'workers',
    state: 'Ready',
    className: 'small',
    isChosen: name === chosen,
  }));
const TWO = ofClass('small', 2);

test.each<[string, string, string, string | undefined, string[], string[]]>([
  ['a larger pool', TWO, ofClass('small', 3), undefined, [], []],
  ['another class', TWO, ofClass('large', 2), undefined, ['a', 'b'], []],
  ['fewer machines of another class', TWO, ofClass('large', 1), undefined, ['a', 'b'], []],
  ['a renamed pool', TWO, `name: other\n${TWO}`, undefined, ['a', 'b'], []],
  ['a smaller pool', TWO, ofClass('small', 1), undefined, ['a', 'b'], ['a', 'b']],
  ['a smaller pool with a chosen machine', TWO, ofClass('small', 1), 'b', ['b'], []],
  ['a machine that is no longer listed', `machines: [${A}, ${B}]`, `machines: [${B}]`, undefined, ['a'], []],
])('with %s, the right machines may leave', (_, before, after, chosen, names, candidates) => {
  expect(listLeavingMachines(spec(before), spec(after), running(chosen))).toEqual({ names, candidates });
});

const volumes = [{ name: 'pv-1', node: 'a', claim: 'shop/orders' }];

test('a removal names volumes, claims and data disks, and says which machines it could not check', () => {
  const storage = [
    { hostname: 'a', hasDataDisk: true, volumes },
    { hostname: 'b', hasDataDisk: false, volumes: [{ name: 'pv-2', node: 'b' }] },
    { hostname: 'c', hasDataDisk: false, volumes: [] },
    { hostname: 'd', hasDataDisk: false, volumes: undefined },
  ];
  expect(removalConsequences(storage, ['b'])).toEqual(
    [
      'Local volumes on a are wiped: pv-1 (claim shop/orders)',
      'Local volumes on b are wiped if it is chosen: pv-2 (no claim)',
      'Local volumes on d may be wiped: the Kubernetes API did not list the volumes',
      'The data disks of a are deleted with their machines',
    ].map((what) => ({ what, destructive: true })),
  );
});

const RESTORE = {
  takenAt: new Date(0),
  lostAt: undefined,
  unreachable: [],
  onlyIfDown: false,
  needsBackup: true,
};

test('only the restore of a managed control plane promises to keep the data in volumes', () => {
  const promises = (managed: boolean): boolean =>
    previewRestore({ ...RESTORE, managed }).some(({ what }) => what.includes('volumes are not wiped'));
  expect([promises(true), promises(false)]).toEqual([true, false]);
});

test('a restore names the local volumes and system disks of a self-hosted control plane', () => {
  const storage = [{ hostname: 'a', hasDataDisk: false, volumes }];
  expect(
    previewRestore({ ...RESTORE, managed: false, storage })
      .slice(-3)
      .map(({ what }) => what),
  ).toEqual([
    'Local volumes on a are wiped, except on user volumes: pv-1 (claim shop/orders)',
    "all data on the control-plane machines' system disks is wiped, such as Longhorn's replicas",
    'workers are not wiped',
  ]);
});

test("the removal of a tenant's own machine says that its user volumes stay", () => {
  expect(removalConsequences([{ hostname: 'a', hasDataDisk: false, isJoined: true, volumes }])).toEqual([
    {
      what: 'Local volumes on a are wiped, except on user volumes: pv-1 (claim shop/orders)',
      destructive: true,
    },
    { what: expect.stringContaining('User volumes and other disks on a are not wiped'), destructive: false },
  ]);
});
