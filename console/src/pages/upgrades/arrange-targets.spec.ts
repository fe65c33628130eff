import { cautionsOf, groupByRefusal, offersOf, type Target } from './arrange-targets';

const ok = (version: string): Target => ({ version, allowed: true, warnings: [] });
const no = (version: string, code = 'MINOR_SKIPPED'): Target => ({
  ...ok(version),
  allowed: false,
  code,
  remedy: code,
});

test.each<[string, Target[], string[]]>([
  [
    'allowed releases',
    [no('1.36.1'), ok('1.35.2'), ok('1.35.1'), ok('1.34.5'), ok('1.34.4')],
    ['1.34.5', '1.35.2'],
  ],
  [
    'withdrawn newest releases',
    [no('1.35.2'), ok('1.35.1'), no('1.34.5'), ok('1.34.4')],
    ['1.34.4', '1.35.1'],
  ],
  ['only refused releases', [no('1.35.2'), no('1.35.1'), no('1.34.5')], ['1.35.2']],
  ['no releases', [], []],
])('of %s, a cluster on 1.34.3 is offered the newest patch and minor version', (_, targets, offered) => {
  expect(offersOf('1.34.3', targets).map(({ target }) => target.version)).toEqual(offered);
});

test('targets with the same refusal share a group, after the allowed ones', () => {
  const groups = groupByRefusal([no('1.37.1'), no('1.36.1'), no('1.35.2', 'WITHDRAWN'), ok('1.35.1')]);
  expect(groups.map((group) => group.map(({ version }) => version))).toEqual([
    ['1.35.1'],
    ['1.37.1', '1.36.1'],
    ['1.35.2'],
  ]);
});

test('only the cautions of allowed targets are shown in the list', () => {
  const warnings = ['TALOS_CAUTION', 'TALOS_STAGED'].map((code) => ({ code, reason: code, remedy: '' }));
  expect(
    cautionsOf([
      { ...ok('1.13.9'), warnings },
      { ...no('1.15.0'), warnings },
    ]),
  ).toEqual(['TALOS_CAUTION']);
});
