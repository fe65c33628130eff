import { A_SPEC } from '../../../test/support/a-cluster';
import type { ClusterSpec } from '../clusters/cluster-spec';
import { isInNetworks, parseNetworks } from '../network/authorized-networks';
import { listNetworks } from '../network/configured-networks';
import type { MachineView } from '../planner/model/cluster-snapshot';
import {
  ADDRESS,
  applyAllowList,
  mapOf,
  MESSAGE,
  NAME,
  parseWithDates,
  VALUE,
  VERSION,
  type AllowList,
} from './allow-list';
import { MACHINE_FIELDS } from './machine-fields';
import { withPlaceholders } from './placeholders';
import { ROUND, TAINT, TALOS_ID } from './snapshot-rules';
import { SPEC_FIELDS } from './spec-fields';

const apply = (list: AllowList, value: unknown): unknown =>
  withPlaceholders((placeholders) => applyAllowList(list, value, placeholders));

test('a field that is not listed is left out at any depth, and so is an object in place of a value', () => {
  const value = { count: 1, added: 2, constructor: 3, items: [{ count: { a: 'b' }, added: 'c' }] };
  expect(apply({ count: VALUE, items: { count: VALUE } }, value)).toEqual({ count: 1, items: [{}] });
});

test('text in place of a version or a time becomes a placeholder', () => {
  expect(apply(VERSION, ['1.13.9', '1.13.9-mine'])).toEqual(['1.13.9', 'name-1']);
  expect(apply(VALUE, ['2026-01-01T00:00:00Z', 'noon'])).toEqual(['2026-01-01T00:00:00Z', 'name-1']);
});

test('dates and strings with a time keep their types through JSON', () => {
  const times = [new Date(0), new Date(0).toISOString()];
  expect(parseWithDates(JSON.stringify(apply(VALUE, times)))).toEqual(times);
});

test('the placeholders of more than nine names sort like the names', () => {
  const names = 'l k j i h g f e d c b a'.split(' ');
  const replaced = apply(NAME, names) as string[];
  expect([...replaced].sort().reverse()).toEqual(replaced);
});

test('a message keeps only the names that it quotes and its common causes, also if it comes first', () => {
  const value = { why: 'dial web-1: Connection refused; hunter2', labels: { team: 'web-1' } };
  expect(apply({ why: MESSAGE, labels: mapOf(NAME, NAME) }, value)).toEqual({
    why: 'text-1 (name-2, connection refused)',
    labels: { 'name-1': 'name-2' },
  });
});

test.each([
  ['198.51.100.77', '198.51.100.0/24', true],
  ['198.51.101.77', '198.51.100.0/24', false],
  ['2001:db8:5::9', '2001:db8::/32', true],
  ['2001:db9:5::9', '2001:db8::/32', false],
])('whether %s is in %s stays %s after both are replaced', (address, network, isInside) => {
  const [newAddress = '', newNetwork = ''] = apply(ADDRESS, [address, network]) as string[];
  expect([newAddress === address, newNetwork === network]).toEqual([false, false]);
  expect(isInNetworks(newAddress, parseNetworks([newNetwork]))).toBe(isInside);
});

test("an address stays in Talos's default Service subnet, and its other bits are not kept", () => {
  expect(apply(ADDRESS, '10.100.3.4')).toBe('10.96.0.0');
  expect(apply(ADDRESS, '203.0.113.5')).toBe(apply(ADDRESS, '203.99.1.200'));
});

test.each([
  [TAINT, 'gpu=yes:NoSchedule', 'name-1=name-2:NoSchedule'],
  [ROUND, '3 Kubernetes web-1 kubelet', '3 Kubernetes name-1 kubelet'],
  [ROUND, '3 Kubernetes proxy proxy', '3 Kubernetes name-1 proxy'],
  [ROUND, '3 Talos 4711 ', '3 Talos name-1 '],
  [ROUND, 'removal 3 reboot 0 -Infinity', 'removal 3 name-1 0 -Infinity'],
  [ROUND, 'removal 3 autoscaler 0 -Infinity', 'removal 3 name-1 0 -Infinity'],
  [ROUND, 'removal 3 (autoscaler) 0 -Infinity', 'removal 3 (autoscaler) 0 -Infinity'],
  [TALOS_ID, 'ext-tailscale', 'ext-name-1'],
  [TALOS_ID, 'etcd', 'etcd'],
])('case %#: the parts that the planner reads are kept', (rule, text, replaced) => {
  expect(apply(rule, text)).toBe(replaced);
});

test("a patch keeps only its subnets and addresses, which still overlap as the planner's rules see them", () => {
  const content = `
    cluster: {network: {podSubnets: [198.51.100.0/24]}}
    machine: {env: {A: hunter2}, network: {interfaces: [{interface: eth9, addresses: [198.51.100.7/24]}]}}`;
  const spec = apply(SPEC_FIELDS, {
    ...A_SPEC,
    patches: [{ name: 'a', content, written: content }],
  }) as ClusterSpec;
  expect(JSON.stringify(spec)).not.toMatch(/hunter2|eth9|198\.51/);
  const [network] = listNetworks(spec);
  const pods = parseNetworks(network?.subnets.podSubnets ?? []);
  expect(network?.staticAddresses.map((address) => isInNetworks(address, pods))).toEqual([true]);
});

test("the kubelet's start time stays equal to the fields that identify its process by it", () => {
  const since = '2026-01-01T00:00:00.000Z';
  const { facts, history, kubernetes } = apply(MACHINE_FIELDS, {
    facts: { services: { kubelet: { since } } },
    history: { registeredKubelet: since },
    kubernetes: { sent: { replaces: since, baseline: { kubelet: { instance: since } } } },
  }) as MachineView;
  const { replaces, baseline } = kubernetes.sent ?? {};
  const copies = [history.registeredKubelet, replaces, baseline?.['kubelet']?.instance];
  expect([facts?.services?.['kubelet']?.since, ...copies]).toEqual(Array(4).fill('name-1'));
});
