import { describeTaints, readTaints } from './taints';

test.each([
  ['gpu:NoSchedule', { gpu: 'NoSchedule' }],
  ['example.com/team=batch:NoExecute', { 'example.com/team': 'batch:NoExecute' }],
])('the taint %s is stored as %j, and shown as it was typed', (typed, stored) => {
  expect([readTaints([typed]), describeTaints(stored)]).toEqual([stored, [typed]]);
});

test('a stored taint with an empty value is shown without one', () => {
  expect(describeTaints({ gpu: ':NoSchedule' })).toEqual(['gpu:NoSchedule']);
});
