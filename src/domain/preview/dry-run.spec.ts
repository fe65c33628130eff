import type { Consequence } from './list-consequences';
import { previewForcedEnd, previewReplacement, previewResume } from './dry-run';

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

const refused = [
  { action: 'Remediate', target: 'cp-1', reason: 'Kept' },
  { action: 'ResetMachine', target: 'cp-2', reason: 'Paused' },
  { action: 'ApplyConfig', target: 'cp-3', reason: 'Paused' },
];

test.each([
  { machine: 'cp-1', first: 'no change: replacement is currently blocked (Kept)' },
  { machine: 'cp-2', first: 'cp-2 is drained for up to 5 minutes' },
])('the preview of replacing $machine starts with its blocker or its drain', ({ machine, first }) => {
  expect(previewReplacement(machine, refused, false)[0]?.what).toBe(first);
});

test('replacing the only control-plane machine warns of data loss', () => {
  expect(textOf(previewReplacement('cp-1', [], true))).toMatch(/^! .*later changes are lost$/m);
  expect(textOf(previewReplacement('cp-1', [], false))).not.toContain('backup');
});

test('the preview of a resume lists the steps that the pause blocked', () => {
  expect(textOf(previewResume(refused, false))).toBe('! ResetMachine cp-2\nApplyConfig cp-3');
  expect(textOf(previewResume([], false))).toBe('no change: no steps are pending');
  expect(textOf(previewResume([], true))).toBe('! the pending deletion of the cluster continues');
});
