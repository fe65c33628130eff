import { A_SPEC } from '../../../test/support/a-cluster';
import type { ClusterSpec, MachineSetSpec, MachineSource } from './cluster-spec';
import { resizeSpec, type ScaleRequest } from './resize-spec';

const workers = (name: string, source: MachineSource): MachineSetSpec => ({
  ...A_SPEC.controlPlane,
  name,
  role: 'worker',
  source,
});
const gpu = workers('gpu', { kind: 'class', className: 'big', size: 2 });
const metal = workers('metal', { kind: 'machines', machineIds: ['a', 'b'] });
const managed: ClusterSpec = { ...A_SPEC, workers: [gpu, metal] };
const own: ClusterSpec = {
  ...managed,
  controlPlane: { ...A_SPEC.controlPlane, source: { kind: 'class', className: 'small', size: 1 } },
};
const sizes = ({ controlPlane, workers: sets }: ClusterSpec): unknown[] =>
  [controlPlane, ...sets].map(({ source }) =>
    source.kind === 'machines' ? source.machineIds.length : source.size,
  );

test.each<[string, ClusterSpec, ScaleRequest, unknown[] | string]>([
  ['another size of a managed control plane', managed, { size: 'xl' }, ['xl', 2, 2]],
  ['more workers', managed, { machines: { gpu: 5 } }, ['m', 5, 2]],
  ['no workers', managed, { machines: { gpu: 0 } }, ['m', 0, 2]],
  ['both at once', managed, { size: 'l', machines: { gpu: 1 } }, ['l', 1, 2]],
  ['more machines of a class in the control plane', own, { machines: { 'control-planes': 3 } }, [3, 2, 2]],
  ['a set that is not there', managed, { machines: { cpu: 1 } }, 'SET_UNKNOWN'],
  ['named machines', managed, { machines: { metal: 3 } }, 'MACHINES_NAMED'],
  ['a number for a managed control plane', managed, { machines: { 'control-planes': 5 } }, 'SIZE_WANTED'],
  ['a size for machines of a class', own, { size: 'm' }, 'COUNT_WANTED'],
])('%s', (_, before, input, expected) => {
  const { spec, violations } = resizeSpec(before, input);
  expect(violations.map(({ code }) => code).join() || sizes(spec)).toEqual(expected);
});

test('what stays as it is stays the same value, so that a sync finds nothing to do', () => {
  expect(resizeSpec(managed, { size: 'm', machines: { gpu: 2 } }).spec).toEqual(managed);
});

test('a refusal offers what would be accepted', () => {
  const remedies = (input: ScaleRequest): string[] =>
    resizeSpec(managed, input).violations.map(({ remedy }) => remedy);
  expect(remedies({ machines: { 'control-planes': 3 } })).toEqual(['Choose a size: m (3), l (3).']);
  expect(remedies({ machines: { cpu: 1 } })).toEqual([
    'Use one of control-planes, gpu, metal, or add the set to the template.',
  ]);
});
