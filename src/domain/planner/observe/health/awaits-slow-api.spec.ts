import { awaitsSlowApi } from './awaits-slow-api';

const since = new Date(0);
const answering = () => ({ history: {}, facts: undefined });
const silent = (probes: number, confirmed = false) => ({
  facts: undefined,
  history: { silentSince: since, outages: { silence: { since, probes, ...(confirmed && { confirmed }) } } },
});

test.each([
  ['the only member, silent for one probe', true, [silent(1)]],
  ['the only member, which answers', false, [answering()]],
  ['one of three silent members', true, [silent(2), silent(9, true), silent(9, true)]],
  ['a silent member beside one that answers', false, [silent(1), silent(1), answering()]],
  [
    'a silent member beside a machine that has left etcd',
    true,
    [silent(1), { history: {}, facts: { contact: 'configured' as const } }],
  ],
  ['a member whose silence is confirmed, after 7 probes', false, [silent(7, true)]],
  ['a member whose silence is confirmed, after 9 probes', true, [silent(9, true)]],
])('the probe of %s waits for a slow API server: %s', (_what, expected, members) => {
  expect(awaitsSlowApi(members[0] ?? answering(), members)).toBe(expected);
});

test('the probe of a silent machine that is no etcd member does not wait', () => {
  expect(awaitsSlowApi(silent(1), [silent(1)])).toBe(false);
});
