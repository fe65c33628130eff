import {
  previewDefragmentation,
  previewForcedEnd,
  previewRepair,
  previewReplacement,
  previewResume,
} from './dry-run';
import type { Refusal } from '../planner/model/refusal';
import type { Consequence } from '../shared/consequence';

const textOf = (consequences: readonly Consequence[]): string =>
  consequences.map(({ what, destructive }) => `${destructive ? '! ' : ''}${what}`).join('\n');

const RUNS_ON = '! cp-1 may still be running and, unless wiped, contain the secrets of shop: power it off';
const FORGOTTEN = 'the record of cp-1 is deleted without waiting for its provider';

test.each([
  { what: 'a machine of a running cluster', isClusterDeleted: false, others: 2, then: [] },
  {
    what: 'one of several machines of a deleted cluster',
    isClusterDeleted: true,
    others: 2,
    then: ['cluster deletion waits for 2 other machines'],
  },
  {
    what: 'the last machine of a deleted cluster',
    isClusterDeleted: true,
    others: 0,
    then: ['cluster shop is deleted'],
  },
])(
  'the preview of a forced removal lists the consequences for $what',
  ({ isClusterDeleted, others, then }) => {
    const foreseen = previewForcedEnd({ machine: 'cp-1', cluster: 'shop', isClusterDeleted, others });
    expect(textOf(foreseen)).toBe([FORGOTTEN, RUNS_ON, ...then].join('\n'));
  },
);

const refused: Refusal[] = [
  { action: 'Remediate', target: 'cp-1', reason: 'Kept' },
  { action: 'ResetMachine', target: 'cp-2', reason: 'Paused' },
  { action: 'ApplyConfig', target: 'cp-3', reason: 'Paused' },
];

test.each([
  {
    no: { reason: 'Kept', message: 'kept' },
    first: 'no change: replacement is currently blocked: kept',
  },
  { no: undefined, first: 'cp-1 is drained for up to 5 minutes' },
])('the preview of a replacement starts with "$first"', ({ no, first }) => {
  expect(previewReplacement('cp-1', no, 'member')[0]?.what).toBe(first);
});

test("the preview of a worker's replacement promises no end to its drain", () => {
  expect(previewReplacement('w-1', undefined, 'worker')[0]?.what).toContain('within its disruption budgets');
});

test('replacing the only control-plane machine warns of data loss', () => {
  expect(textOf(previewReplacement('cp-1', undefined, 'only-member'))).toMatch(
    /^! .*later changes are lost$/m,
  );
  expect(textOf(previewReplacement('cp-1', undefined, 'member'))).not.toContain('backup');
});

test('rebooting or defragmenting warns of API downtime only for a single member', () => {
  const downtime = /^! the Kubernetes API/m;
  expect(textOf(previewRepair('cp-1', 'reboot', undefined, true))).toMatch(downtime);
  expect(textOf(previewDefragmentation(undefined, 1))).toMatch(downtime);
  expect(textOf(previewRepair('cp-1', 'restart-kubelet', undefined, true))).not.toMatch(downtime);
  expect(textOf(previewRepair('cp-1', 'power-cycle', undefined, false))).not.toMatch(downtime);
  expect(textOf(previewDefragmentation(undefined, 3))).not.toMatch(downtime);
});

test('the preview of a resume lists the steps that the pause blocked', () => {
  expect(textOf(previewResume(refused, false))).toBe('! ResetMachine cp-2\nApplyConfig cp-3');
  expect(textOf(previewResume([], false))).toBe('no change: no steps are pending');
  expect(textOf(previewResume([], true))).toBe('! the pending deletion of the cluster continues');
});

test.each(['BeginRestore', 'RequestDeprovision', 'MarkRemoval', 'OpenGate', 'Remediate'])(
  'the preview of a resume marks a blocked %s as destructive',
  (action) => {
    expect(previewResume([{ action, target: 'shop', reason: 'Paused' }], false)).toEqual([
      { what: `${action} shop`, destructive: true },
    ]);
  },
);
