import type { ClusterSpec } from '../clusters/cluster-spec';
import type { RunningMachine } from '../preview/leaving-machines';
import { parseTemplate } from '../templates/parse-template';
import { listEffects, type TemplateChange } from './list-effects';

interface Values {
  readonly workers?: number | 'no pool';
  readonly className?: string;
  readonly members?: number;
  readonly talos?: string;
  readonly kubernetes?: string;
  readonly extra?: string;
}

function specOf(values: Values = {}): ClusterSpec {
  const { workers = 3, className = 'small', members = 3, talos = '1.13.8', kubernetes = '1.35.0' } = values;
  const text = [
    `kind: Cluster\nname: shop\nkubernetes: {version: v${kubernetes}}\ntalos: {version: v${talos}}\n${values.extra ?? ''}`,
    `kind: ControlPlane\nmachineClass: {name: own, size: ${members}}`,
    ...(workers === 'no pool'
      ? []
      : [`kind: Workers\nname: db\nmachineClass: {name: ${className}, size: ${workers}}`]),
  ].join('\n---\n');
  return parseTemplate({ text }).spec!;
}

const worker = (name: string, rest: Partial<RunningMachine> = {}): RunningMachine => ({
  name,
  setName: 'db',
  state: 'Running',
  className: 'small',
  ...rest,
});
const WORKERS = ['a', 'b', 'c'].map((name) => worker(name));

const effects = (after: Values, rest: Partial<TemplateChange> = {}): string[] =>
  listEffects({
    before: specOf(),
    after: specOf(after),
    machines: WORKERS,
    storage: [],
    others: [],
    reverts: [],
    isScaling: false,
    ...rest,
  }).map(({ kind, what }) => `${kind}: ${what}`);

test.each<[string, Values]>([
  ['a label', { extra: 'labels: {team: shop}' }],
  ['a worker', { workers: 4 }],
  ['patch releases', { talos: '1.13.9', kubernetes: '1.35.1' }],
  ['authorized networks', { extra: 'features: {authorizedNetworks: [192.0.2.0/24]}' }],
])('a change that adds %s has no effects', (_what, after) => {
  expect(effects(after)).toEqual([]);
});

test.each<[Values, RegExp]>([
  [{ workers: 'no pool' }, /^destroy: 3 machines of pool db wiped and released: a, b, c$/],
  [{ workers: 2 }, /^destroy: 1 machine of pool db wiped and released, chosen from a, b, c/],
  [{ className: 'large' }, /^destroy: 3 machines of pool db wiped and replaced/],
  [{ kubernetes: '1.36.0' }, /^minor: Kubernetes 1.35 to 1.36/],
  [{ talos: '1.14.0' }, /^minor: Talos 1.13 to 1.14/],
])('the change %j has one effect', (after, effect) => {
  expect(effects(after)).toEqual([expect.stringMatching(effect)]);
});

describe('a request to scale', () => {
  const empty = { hostname: 'a', hasDataDisk: false, volumes: [] };
  const scaled = (rest: Partial<TemplateChange>): string[] =>
    effects({ workers: 2 }, { isScaling: true, ...rest });

  test('asks for the removal of workers without data', () => {
    expect(scaled({ storage: [empty] })).toEqual([]);
  });

  test.each([
    ['a data disk', { hasDataDisk: true }, /data disks of those chosen from a/],
    ['a local volume', { volumes: [{ name: 'orders', node: 'a' }] }, /Local volumes on a are wiped/],
    ['volumes that could not be listed', { volumes: undefined }, /Local volumes on a may be wiped/],
  ])('does not ask for that of a worker with %s', (_what, held, loss) => {
    expect(scaled({ storage: [{ ...empty, ...held }] })).toEqual([
      expect.stringMatching(/^destroy: 1 machine of pool db/),
      expect.stringMatching(loss),
    ]);
  });

  test('ignores the data of workers that stay, if it names the one that leaves', () => {
    const machines = [worker('a'), worker('b', { isChosen: true }), worker('c')];
    expect(scaled({ machines, storage: [{ ...empty, hasDataDisk: true }] })).toEqual([]);
  });

  test('to zero names a protected worker, although an earlier change has yet to remove another', () => {
    const machines = [worker('a', { marks: [{ kind: 'keep' }] }), worker('b')];
    const before = specOf({ workers: 1 });
    expect(effects({ workers: 0 }, { isScaling: true, before, machines })).toContain(
      'destroy: Wiped although locked or protected: a (protected)',
    );
  });

  test('that only cancels a machine that never came does not name the protected worker that stays', () => {
    expect(scaled({ machines: [worker('a', { marks: [{ kind: 'keep' }] })] })).toEqual([]);
  });

  test('does not ask for the removal of control-plane machines', () => {
    expect(effects({ members: 1 }, { isScaling: true })).toEqual([
      'destroy: 2 machines of the control plane wiped and released',
    ]);
  });

  test.each([
    [2, undefined],
    [1, 'Wiped although locked or protected, 1 of these: a (locked), b (protected)'],
    [0, 'Wiped although locked or protected: a (locked), b (protected)'],
  ])('to %i of three workers, two of them marked, names those: %s', (workers, named) => {
    const machines = [
      worker('a', { marks: [{ kind: 'lock' }] }),
      worker('b', { marks: [{ kind: 'keep' }] }),
      worker('c'),
    ];
    expect(effects({ workers }, { isScaling: true, machines }).at(-1)).toBe(named && `destroy: ${named}`);
  });
});
