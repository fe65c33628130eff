import { validateMachineConfig } from './validate-machine-config';
import { fixtureInput } from '../../../../test/support/machine-config-fixtures';
import { renderMachineConfig } from '../render/render-machine-config';

const verdict = (
  content: string,
  role: 'control-plane' | 'worker' = 'control-plane',
  talosVersion = '1.14.0',
): string[] => {
  const patches = [{ name: 'a', weight: 100, origin: 'tenant' as const, content }];
  return validateMachineConfig(
    renderMachineConfig(fixtureInput({ role, talosVersion, patches })),
    talosVersion,
  ).map(({ path, code }) => `${path} ${code.replace('CONFIG_', '')}`);
};

test.each([
  [
    'cluster: {inlineManifests: [{name: a, contents: b}, {name: b}, {name: " a"}, {name: ""}]}',
    ['cluster.inlineManifests.2.name VALUE_INVALID', 'cluster.inlineManifests.3.name VALUE_INVALID'],
  ],
  ['cluster: {network: {cni: {name: calico}}}', ['cluster.network.cni.name VALUE_INVALID']],
  ['cluster: {network: {cni: {name: none, urls: [a]}}}', ['cluster.network.cni.urls VALUE_INVALID']],
  ['cluster: {network: {cni: {name: custom, urls: [a]}}}', []],
  [
    'machine: {features: {hostDNS: {enabled: false}}}',
    ['machine.features.hostDNS.forwardKubeDNSToHost VALUE_INVALID'],
  ],
  ['machine: {logging: {destinations: [{endpoint: "udp://a:1/", format: json_lines}]}}', []],
  [
    'machine: {logging: {destinations: [{endpoint: "http://a", format: syslog}]}}',
    [
      'machine.logging.destinations.0.endpoint VALUE_INVALID',
      'machine.logging.destinations.0.format VALUE_INVALID',
    ],
  ],
  [
    'machine: {network: {interfaces: [{mtu: 1}, {interface: a}, {interface: b, deviceSelector: {driver: c}}]}}',
    ['machine.network.interfaces.0 VALUE_INVALID', 'machine.network.interfaces.2 VALUE_INVALID'],
  ],
  [
    'machine: {kubelet: {extraConfig: {maxPods: 1, staticPodPath: /a}}}',
    ['machine.kubelet.extraConfig.staticPodPath VALUE_INVALID'],
  ],
  ['apiVersion: v1alpha1\nkind: KubeProxyConfig\nenabled: false', ['KubeProxyConfig CONFLICT']],
  ['apiVersion: v1alpha1\nkind: KubeNodeConfig\nlabels: {a: b}', ['KubeNodeConfig CONFLICT']],
  ['apiVersion: v1alpha1\nkind: ResolverConfig\nnameservers: [{address: 192.0.2.1}]', []],
  ['apiVersion: v1alpha1\nkind: ResolverConfig\nhostDNS: {enabled: true}', ['ResolverConfig CONFLICT']],
  [
    'machine: {network: {nameservers: [a]}}\n---\napiVersion: v1alpha1\nkind: ResolverConfig',
    ['ResolverConfig CONFLICT'],
  ],
  ['apiVersion: v1alpha1\nkind: SysctlConfig\nparams: {a: b}', []],
  ['apiVersion: v1alpha1\nkind: TeleportConfig', []],
])('reports exactly the invalid values and conflicts in %s', (patch, expected) => {
  expect(verdict(patch)).toEqual(expected);
});

test('a CNI without a name is refused on control planes only', () => {
  const flannel = 'cluster: {network: {cni: {flannel: {extraArgs: [a]}}}}';
  expect(verdict(flannel)).toEqual(['cluster.network.cni.name VALUE_INVALID']);
  expect(verdict(flannel, 'worker')).toEqual([]);
});

test('a VIP and Talos API access are refused on workers only', () => {
  const vip = 'machine: {network: {interfaces: [{interface: a, vip: {ip: 192.0.2.1}}]}}';
  const access = 'machine: {features: {kubernetesTalosAPIAccess: {enabled: true}}}';
  expect([verdict(vip), verdict(access)]).toEqual([[], []]);
  expect(verdict(vip, 'worker')).toEqual(['machine.network.interfaces.0.vip FIELD_FORBIDDEN']);
  expect(verdict(access, 'worker')).toEqual(['machine.features.kubernetesTalosAPIAccess FIELD_FORBIDDEN']);
});
