import type { ClusterSpec } from '../clusters/cluster-spec';
import { diffClusterSpec } from '../clusters/diff-cluster-spec';
import { volumeConsequences } from './volume-consequences';
import type { ConfigEffect, ConfigGroup } from './preview-configs';
import { reduceGroups, reduceStorage, reduceWarnings } from './reduced-preview';

const groupOf = (machineSet: string, effect: ConfigEffect, machine?: string): ConfigGroup => ({
  machineSet,
  ...(machine !== undefined && { machine }),
  role: 'worker',
  machines: 1,
  effect,
  reboot: ['machine.files'],
  diff: '-stored',
});

test("a set's machines cannot each test a guess: they share their worst effect", () => {
  const groups = reduceGroups([
    groupOf('a', 'none'),
    groupOf('a', 'none', 'right-guess'),
    groupOf('a', 'reboot', 'wrong-guess'),
    groupOf('a', 'remove', 'leaving'),
    groupOf('b', 'live', 'other'),
  ]);
  expect(groups.map(({ effect }) => effect)).toEqual(['none', 'reboot', 'reboot', 'remove', 'live']);
  expect(JSON.stringify(groups)).not.toMatch(/stored|machine\.files/);
});

test('a wiped volume is reported without its name or claim', () => {
  const volumes = [{ name: 'stored-volume', node: 'w1', claim: 'stored/claim' }];
  const [loss] = volumeConsequences([reduceStorage({ hostname: 'w1', hasDataDisk: false, volumes })]);
  expect(loss).toEqual({ what: expect.not.stringContaining('stored'), destructive: true });
});

test("a halt's warning loses the machine's words", () => {
  const halt = { path: '', code: 'CHANGE_HALTED', reason: 'bad value hunter2', remedy: 'remove hunter2' };
  expect(JSON.stringify(reduceWarnings([halt]))).toMatch(/^(?!.*hunter2).*CHANGE_HALTED/);
});

test('no preview shows the written form of a translated patch', () => {
  const specOf = (text: string): ClusterSpec =>
    ({ patches: [{ name: 'a', content: text, written: text }] }) as unknown as ClusterSpec;
  expect(JSON.stringify(diffClusterSpec(specOf('hunter2'), specOf('other')))).not.toContain('hunter2');
});
