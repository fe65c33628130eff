import { A_SPEC, type SnapshotBuilder } from '../../../test/support/a-cluster';
import { pool, stored } from '../../../test/support/a-pool';
import type { MachineSource } from '../clusters/cluster-spec';
import { NO_PENDING_REMOVALS, predictRemovals } from './pending-removals';

const sized = (size: number, className = 'old'): MachineSource => ({ kind: 'class', className, size });
const rolling = (): SnapshotBuilder =>
  pool(2)
    .leaving('x', { className: 'old', outdated: true })
    .requested('y', { className: 'old', outdated: true })
    .requested('z', { className: 'new' });
const unlisted = (unselectedIds = ['m']): SnapshotBuilder =>
  pool(3, { name: 'other' })
    .set({ id: 'own', name: 'w', role: 'worker', sourceKind: 'machines', replicas: 0, unselectedIds })
    .bare('m', 'ready', { setId: 'own' });

test.each<[string, object, SnapshotBuilder, MachineSource]>([
  ['scales back', { withdrawn: ['y', 'z'] }, pool(1).leaving('z'), sized(3)],
  ['scales halfway back', { withdrawn: ['y'], continued: ['z'] }, pool(1).leaving('z'), sized(2)],
  ['keeps the smaller size', { continued: ['z'] }, pool(2).leaving('z'), sized(2)],
  ['scales down again before the withdrawal', { continued: ['z'] }, pool(3).leaving('z'), sized(2)],
  ['keeps the size before the withdrawal', {}, pool(3).leaving('z'), sized(3)],
  ['scales back during the wipe', { lost: ['z'] }, pool(2).leaving('z', stored('Wiping')), sized(3)],
  ['keeps the smaller size during the wipe', {}, pool(2).leaving('z', stored('Wiping')), sized(2)],
  ['changes the class back', { withdrawn: ['x', 'y'] }, rolling(), sized(2)],
  ['changes to a third class', { continued: ['x', 'y'] }, rolling(), sized(2, 'third')],
  [
    'meets a repair',
    { unrelated: ['z'] },
    pool(2).leaving('z', stored('Draining', { reason: 'Repair' })),
    sized(3),
  ],
  ['lists a worker again', { withdrawn: ['m'] }, unlisted(), { kind: 'machines', machineIds: ['m'] }],
  ['selects a worker again', { withdrawn: ['m'] }, unlisted(), sized(1)],
  [
    'selects one of two workers again, of which the second returns first',
    { withdrawn: ['n'], continued: ['m'] },
    unlisted(['n', 'm']).bare('n', 'ready', { setId: 'own' }),
    sized(1),
  ],
])('a sync that %s predicts %j', (_, expected, given, source) => {
  const workers = [{ ...A_SPEC.controlPlane, name: 'w', role: 'worker', source } as const];
  expect(predictRemovals(given.build(), { ...A_SPEC, workers })).toEqual({
    ...NO_PENDING_REMOVALS,
    ...expected,
  });
});
