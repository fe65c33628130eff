import type { ClusterSpec } from '../clusters/cluster-spec';
import { parseTemplate } from '../templates/parse-template';
import { printTemplate } from '../templates/print-template';
import { addedNetworks, isInNetworks, parseNetworks, warnOfLockout } from './authorized-networks';

test.each([
  ['192.0.2.127', '192.0.2.0/25', true],
  ['192.0.2.128', '192.0.2.0/25', false],
  ['::ffff:192.0.2.7', '192.0.2.7', true],
  ['192.0.2.7', '::ffff:192.0.2.0/120', true],
  ['192.0.2.7', '::/0', false],
  ['::ffff:192.0.2.7', '::/0', false],
  ['2001:db8::1', '0.0.0.0/0', false],
  ['2001:db8:7fff::1', '2001:db8::/33', true],
  ['2001:db8:8000::1', '2001:db8::/33', false],
  ['', '0.0.0.0/0', false],
])('%s is in %s: %s', (address, network, expected) => {
  expect(isInNetworks(address, parseNetworks([network]))).toBe(expected);
});

test.each([
  [undefined, ['10.0.0.0/8'], 1],
  [['10.0.0.0/8'], ['10.0.0.0/8'], 0],
  [['10.0.0.0/8'], ['192.0.2.0/24'], 0],
  [['10.0.0.0/8'], undefined, 0],
])('a change from %j to %j gives a caller at 192.0.2.7 %i warnings', (before, after, count) => {
  expect(warnOfLockout(before, after, '192.0.2.7')).toHaveLength(count);
});

const parse = (networks: string): ReturnType<typeof parseTemplate> =>
  parseTemplate({
    text: `kind: Cluster\nname: demo\nkubernetes: {version: v1.34.3}\ntalos: {version: v1.13.9}
features:\n  authorizedNetworks: ${networks}\n---\nkind: ControlPlane\nmanaged: {enabled: true}\n`,
  });

test('an exported template keeps its networks, each once', () => {
  const { template } = printTemplate(parse('[192.0.2.7, "::/0", 192.0.2.7]').spec as ClusterSpec);
  expect(parseTemplate({ text: template }).spec?.features.authorizedNetworks).toEqual(['192.0.2.7', '::/0']);
});

test.each([
  ['[]', 'NETWORK_COUNT', 6],
  ['\n    - 192.0.2.0/24\n    - 192.0.2.0/33', 'NETWORK_INVALID', 8],
  ['[office.example.com]', 'NETWORK_INVALID', 6],
])('the list %j is refused with %s', (networks, code, line) => {
  expect(parse(networks).violations).toMatchObject([{ code, line }]);
});

test('251 networks are refused', () => {
  expect(parse(JSON.stringify(Array(251).fill('192.0.2.7'))).violations).toMatchObject([
    { code: 'NETWORK_COUNT' },
  ]);
});

test("a caller at the address of one of the cluster's machines gets no warning", () => {
  expect(warnOfLockout(undefined, ['192.0.2.0/24'], '127.0.0.1', ['127.0.0.1'])).toEqual([]);
});

test.each([
  [['192.0.2.0/24'], undefined, ['0.0.0.0/0', '::/0']],
  [['192.0.2.0/24'], ['192.0.2.0/24', '198.51.100.7'], ['198.51.100.7']],
  [['192.0.2.0/24'], ['192.0.2.0/23'], ['192.0.2.0/23']],
  [['0.0.0.0/0'], undefined, ['::/0']],
  [['0.0.0.0/0'], ['2001:db8::/32'], ['2001:db8::/32']],
  [['192.0.2.0/24'], ['192.0.2.128/25', '::ffff:192.0.2.7'], []],
  [['192.0.2.128/25', '10.0.0.0/8', '192.0.2.0/25'], ['192.0.2.0/24'], []],
  [['192.0.2.0/26', '192.0.2.128/25'], ['192.0.2.0/24'], ['192.0.2.0/24']],
  [undefined, ['0.0.0.0/0'], []],
  [undefined, undefined, []],
])('a change from %j to %j adds the networks %j', (before, after, added) => {
  expect(addedNetworks(before, after)).toEqual(added);
});
