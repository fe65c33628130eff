/** Configs that Talos cannot parse or that fail its validation. Each row was checked with Talos 1.13.9. */
import { applyPatch } from '../merge/apply-patch';
import { parseConfigDocuments, printConfigDocuments } from '../config-document';
import { DOCUMENT_KINDS, shapeAt } from '../schema/document-fields';
import { TALOS_FIELDS } from '../schema/talos-fields';
import { admitDocuments } from './admit-documents';
import { fixtureInput } from '../../../../test/support/machine-config-fixtures';
import { renderMachineConfig } from '../render/render-machine-config';
import { validateMachineConfig } from './validate-machine-config';

function faults(patch: string, talosVersion = '1.13.9'): string[] {
  const base = parseConfigDocuments(renderMachineConfig(fixtureInput({ talosVersion })));
  const config = printConfigDocuments(applyPatch(base, patch));
  return validateMachineConfig(config, talosVersion).map(({ path }) => path);
}
const kind = (name: string, rest: string): string => `{apiVersion: v1alpha1, kind: ${name}, ${rest}}`;
const link = (rest: string): string => `machine: {network: {interfaces: [{interface: eth0, ${rest}}]}}`;

describe('a config is refused for', () => {
  test.each([
    // Values of the wrong type.
    ['machine: {install: {wipe: 7}}', 'machine.install.wipe'],
    ['machine: {kubelet: {registerWithFQDN: maybe}}', 'machine.kubelet.registerWithFQDN'],
    ['machine: {sysctls: {a: [b]}}', 'machine.sysctls.a'],
    ['machine: {env: {a: {b: c}}}', 'machine.env.a'],
    ['machine: {time: {bootTimeout: 5}}', 'machine.time.bootTimeout'],
    [
      'machine: {files: [{path: /var/a, content: a, permissions: rw, op: create}]}',
      'machine.files.0.permissions',
    ],
    ['machine: {disks: [{device: a, partitions: [{size: big}]}]}', 'machine.disks.0.partitions.0.size'],
    [link('mtu: "1500"'), 'machine.network.interfaces.0.mtu'],
    [link('mtu: 1.5'), 'machine.network.interfaces.0.mtu'],
    [kind('NetworkDefaultActionConfig', 'ingress: maybe'), 'NetworkDefaultActionConfig.ingress'],
    [kind('LinkConfig', 'name: eth0, addresses: [{address: a}]'), 'LinkConfig.addresses.0.address'],
    [kind('ResolverConfig', 'nameservers: [{address: a}]'), 'ResolverConfig.nameservers.0.address'],
    [
      kind('VolumeConfig', 'name: EPHEMERAL, provisioning: {maxSize: big}'),
      'VolumeConfig.provisioning.maxSize',
    ],
    ['cluster: {apiServer: {extraArgs: {a: {b: c}}}}', 'cluster.apiServer.extraArgs.a'],
    [
      'machine: {registries: {config: {a: {tls: {insecureSkipVerify: "true"}}}}}',
      'machine.registries.config.a.tls.insecureSkipVerify',
    ],
    // Unknown fields, and required fields that are missing.
    ['machine: {registries: {mirrors: {a: {endpoint: b}}}}', 'machine.registries.mirrors.a.endpoint'],
    ['machine: {registries: {mirrors: {a: }}}', 'machine.registries.mirrors.a'],
    ['machine: {registries: {config: {a: }}}', 'machine.registries.config.a'],
    [
      'machine: {systemDiskEncryption: {state: {providers: luks2, keys: [{slot: 0, nodeID: {}}]}}}',
      'machine.systemDiskEncryption.state.providers',
    ],
    [kind('LinkConfig', 'name: eth0, speed: 1'), 'LinkConfig.speed'],
    [kind('LinkConfig', 'up: true'), 'LinkConfig.name'],
    [kind('NetworkRuleConfig', 'name: a, ingress: []'), 'NetworkRuleConfig.portSelector.ports'],
    [kind('RawVolumeConfig', 'name: a'), 'RawVolumeConfig.provisioning.diskSelector.match'],
    [kind('UserVolumeConfig', 'name: a'), 'UserVolumeConfig.provisioning.diskSelector.match'],
    [kind('ExtensionServiceConfig', 'name: a'), 'ExtensionServiceConfig'],
    [kind('WatchdogTimerConfig', 'timeout: 60s'), 'WatchdogTimerConfig.device'],
    // Invalid addresses, names and numbers.
    ['machine: {kubelet: {nodeIP: {validSubnets: ["${subnet}"]}}}', 'machine.kubelet.nodeIP.validSubnets.0'],
    ['cluster: {etcd: {advertisedSubnets: [a]}}', 'cluster.etcd.advertisedSubnets.0'],
    ['cluster: {network: {dnsDomain: "a b"}}', 'cluster.network.dnsDomain'],
    [link('addresses: [PLACE]'), 'machine.network.interfaces.0.addresses.0'],
    [link('addresses: ["fe80::1%eth0"]'), 'machine.network.interfaces.0.addresses.0'],
    [link('addresses: [192.0.2.1/33]'), 'machine.network.interfaces.0.addresses.0'],
    [link('routes: [{network: a, gateway: 192.0.2.1}]'), 'machine.network.interfaces.0.routes.0.network'],
    [link('routes: [{network: 0.0.0.0/0, gateway: a}]'), 'machine.network.interfaces.0.routes.0.gateway'],
    [link('routes: [{metric: 1}]'), 'machine.network.interfaces.0.routes.0'],
    [link('vip: {ip: a}'), 'machine.network.interfaces.0.vip.ip'],
    [
      link('bond: {interfaces: [a], mode: 802.3ad}, bridge: {interfaces: [b]}'),
      'machine.network.interfaces.0',
    ],
    ['machine: {network: {kubespan: {enabled: true, mtu: 1000}}}', 'machine.network.kubespan.mtu'],
    ['machine: {nodeLabels: {"a b": c}}', 'machine.nodeLabels'],
    ['machine: {nodeLabels: {a: b c}}', 'machine.nodeLabels.a'],
    ['machine: {nodeAnnotations: {"a b": c}}', 'machine.nodeAnnotations'],
    ['machine: {nodeTaints: {a: "b:Sometimes"}}', 'machine.nodeTaints.a'],
    [
      'machine: {systemDiskEncryption: {state: {provider: luks2}}}',
      'machine.systemDiskEncryption.state.keys',
    ],
    [
      'machine: {systemDiskEncryption: {state: {keys: [{slot: 0, nodeID: {}}, {slot: 0, tpm: {}}]}}}',
      'machine.systemDiskEncryption.state.keys.1.slot',
    ],
    [kind('KmsgLogConfig', 'name: a, url: "http://a"'), 'KmsgLogConfig.url'],
    [kind('EventSinkConfig', 'endpoint: a'), 'EventSinkConfig.endpoint'],
    [kind('StaticHostConfig', 'name: a, hostnames: [b]'), 'StaticHostConfig.name'],
    [kind('Layer2VIPConfig', 'name: a, link: eth0'), 'Layer2VIPConfig.name'],
    [kind('VLANConfig', 'name: a, parent: eth0'), 'VLANConfig.vlanID'],
    [kind('VolumeConfig', 'name: DATA'), 'VolumeConfig.name'],
    [
      kind('RegistryMirrorConfig', 'name: a, endpoints: [{url: "a b"}]'),
      'RegistryMirrorConfig.endpoints.0.url',
    ],
    [
      kind('NetworkRuleConfig', 'name: a, portSelector: {ports: [10-5], protocol: tcp}'),
      'NetworkRuleConfig.portSelector.ports.0',
    ],
    [kind('TimeSyncConfig', 'ntp: {servers: [a]}, ptp: {devices: [b]}'), 'TimeSyncConfig'],
    [kind('ZswapConfig', 'maxPoolPercent: 200'), 'ZswapConfig.maxPoolPercent'],
    [kind('BondConfig', 'name: bond0'), 'BondConfig.links'],
    [kind('VLANConfig', 'name: a, vlanID: 5'), 'VLANConfig.parent'],
    [kind('Layer2VIPConfig', 'name: 192.0.2.1'), 'Layer2VIPConfig.link'],
    [
      kind('LinkConfig', 'name: a, routes: [{destination: 0.0.0.0/0, gateway: 192.0.2.1}]'),
      'LinkConfig.routes.0.destination',
    ],
    [kind('LinkConfig', 'name: a, addresses: [{routePriority: 5}]'), 'LinkConfig.addresses.0.address'],
    [kind('UserVolumeConfig', 'name: my_data, volumeType: directory'), 'UserVolumeConfig.name'],
    [
      kind('UserVolumeConfig', 'name: a, provisioning: {diskSelector: {match: "!system_disk"}}'),
      'UserVolumeConfig.provisioning',
    ],
    [
      kind('UserVolumeConfig', 'name: a, volumeType: directory, provisioning: {minSize: 1GB}'),
      'UserVolumeConfig.provisioning',
    ],
    [
      kind(
        'UserVolumeConfig',
        'name: a, volumeType: disk, provisioning: {diskSelector: {match: "!system_disk"}, grow: true}',
      ),
      'UserVolumeConfig.provisioning',
    ],
    [kind('VolumeConfig', 'name: STATE, provisioning: {maxSize: 1GB}'), 'VolumeConfig.provisioning'],
    [
      kind('VolumeConfig', 'name: EPHEMERAL, encryption: {keys: [{nodeID: {}}]}'),
      'VolumeConfig.encryption.provider',
    ],
    [kind('VolumeConfig', 'name: EPHEMERAL, encryption: {provider: luks2}'), 'VolumeConfig.encryption.keys'],
    [
      kind('SwapVolumeConfig', 'name: a, encryption: {provider: luks2, keys: [{slot: 1}]}'),
      'SwapVolumeConfig.encryption.keys.0',
    ],
    [
      kind('ExtensionServiceConfig', 'name: a, configFiles: [{content: b, mountPath: /c}, {content: b}]'),
      'ExtensionServiceConfig.configFiles.1.mountPath',
    ],
  ])('%s', (patch, path) => {
    expect(faults(patch)).toContain(path);
  });

  test.each([
    [
      kind('LinkConfig', 'name: a'),
      kind('BondConfig', 'name: a, links: [b], bondMode: 802.3ad'),
      'BondConfig',
    ],
    [
      kind('ExistingVolumeConfig', 'name: a, discovery: {volumeSelector: {match: "true"}}'),
      kind('UserVolumeConfig', 'name: a, volumeType: directory'),
      'UserVolumeConfig',
    ],
  ])('two documents that configure the same thing: %s', (one, other, path) => {
    expect(faults(`${one}\n---\n${other}`)).toEqual([path]);
    expect(faults(`${one}\n---\n${other.replace('name: a', 'name: c')}`)).toEqual([]);
  });

  test('a link that is part of two bonds', () => {
    const bond = (name: string): string => `{interface: ${name}, bond: {interfaces: [eth0], mode: 802.3ad}}`;
    expect(faults(`machine: {network: {interfaces: [${bond('bond0')}, ${bond('bond1')}]}}`)).toEqual([
      'machine.network.interfaces.1',
    ]);
  });

  test('an empty device selector', () => {
    expect(faults('machine: {network: {interfaces: [{deviceSelector: {}, dhcp: true}]}}')).toContain(
      'machine.network.interfaces.0.deviceSelector',
    );
  });
});

describe('a config is accepted with', () => {
  test.each([
    'machine: {kubelet: {nodeIP: {validSubnets: [192.0.2.0/24, "!192.0.2.8/29", 2001:db8::1]}}}',
    'machine: {sysctls: {a: 0644, b: 1.10, c: true, d: 0x1F, e: }}',
    'machine: {kubelet: {registerWithFQDN: yes, extraConfig: {a: {b: [1]}}}}',
    'machine: {certSANs: null, nodeLabels: }',
    'machine: {files: [{path: /var/a, content: a, permissions: 0o644, op: create}]}',
    'machine: {nodeTaints: {a: "b:NoSchedule", c: NoExecute}, nodeLabels: {example.com/a: "", b: "1"}}',
    'machine: {disks: [{device: a, partitions: [{mountpoint: /var/a, size: 10GB}, {mountpoint: /var/b}]}]}',
    'machine: {systemDiskEncryption: {ephemeral: {provider: luks2, keys: [{slot: 0, nodeID: {}}, {slot: 1, tpm: {}}]}}}',
    'machine: {network: {kubespan: {enabled: false, mtu: 1000}}}',
    'cluster: {network: {dnsDomain: Cluster.local.}}',
    'cluster: {apiServer: {extraArgs: {a: 5, b: [c, d]}, resources: {limits: {memory: 1Gi}}}}',
    link('addresses: [192.0.2.1, 2001:db8::1/64], routes: [{network: 0.0.0.0/0, gateway: 192.0.2.254}]'),
    link('vlans: [{vlanId: 4, dhcp: true, addresses: [192.0.2.1/24]}], dhcpOptions: {routeMetric: 5}'),
    kind('UserVolumeConfig', 'name: a, volumeType: directory'),
    kind('VolumeConfig', 'name: EPHEMERAL, provisioning: {maxSize: 50%}'),
    kind('VolumeConfig', 'name: STATE, encryption: {provider: luks2, keys: [{slot: 0, nodeID: {}}]}'),
    kind('VolumeConfig', 'name: EPHEMERAL, encryption: {provider: none}'),
    kind('VolumeConfig', 'name: STATE, provisioning: {diskSelector: {}}'),
    kind('ExtensionServiceConfig', 'name: a, configFiles: [{content: b, mountPath: /c}]'),
    kind('WatchdogTimerConfig', 'device: /dev/watchdog0, timeout: 1m30s'),
    kind('TrustedRootsConfig', 'certificates: a'),
    kind('LinkConfig', 'name: eth0, up: true, addresses: [{address: 192.0.2.1/24}]'),
    kind('HostnameConfig', 'auto: off'),
    'machine: {registries: {mirrors: {a: {endpoints: [b], overridePath: true, skipFallback: true}}}}',
    'machine: {registries: {config: {a: {tls: {insecureSkipVerify: true}, auth: {username: b, password: c}}}}}',
    'machine: {disks: [{device: a, partitions: [{mountpoint: /var/a, size: "1,000 mb"}]}]}',
    'machine: {time: {bootTimeout: 0}}',
    kind('NetworkRuleConfig', 'name: a, portSelector: {ports: [80], protocol: TCP}, ingress: []'),
    kind('UserVolumeConfig', 'name: a, volumeType: Directory'),
    kind(
      'LinkConfig',
      'name: eth0, routes: [{gateway: 192.0.2.1}, {destination: 10.0.0.0/8, gateway: 192.0.2.1}]',
    ),
    kind('UserVolumeConfig', 'name: a, provisioning: {diskSelector: {match: "!system_disk"}, maxSize: 1GB}'),
    kind(
      'UserVolumeConfig',
      'name: a, volumeType: disk, provisioning: {diskSelector: {match: "!system_disk"}}',
    ),
  ])('%s', (patch) => {
    expect(faults(patch)).toEqual([]);
  });

  test('an unknown field in a document of a newer Talos version', () => {
    const patch = kind('LinkConfig', 'name: eth0, speed: 1');
    expect(faults(patch, '1.14.0')).toEqual([]);
    expect(faults(kind('LinkConfig', 'name: eth0, mtu: a'), '1.14.0')).toEqual(['LinkConfig.mtu']);
    expect(faults(kind('VolumeConfig', 'name: ETCD'), '1.14.0')).toEqual([]);
    expect(faults(kind('VolumeConfig', 'name: EPHEMERAL, encryption: {provider: luks3}'), '1.14.0')).toEqual(
      [],
    );
  });
});

test('every row of the field table is reachable, and only one kind has no field types', () => {
  const unreachable = TALOS_FIELDS.filter(([at]) => {
    const [name = '', path = ''] = at.split(':');
    return shapeAt(name, path.match(/[^.[{]+(?<![\]}])|\[\]|\{\}/g) ?? []) === undefined;
  });
  expect(unreachable).toEqual([]);
  expect(DOCUMENT_KINDS.filter((name) => shapeAt(name, [])?.kind !== 'fields')).toEqual([
    'ImageVerificationConfig',
  ]);
});

test.each([
  ['1.14.0', kind('FilesystemTrimConfig', 'interval: 7d'), 'FilesystemTrimConfig.interval'],
  ['1.14.0', kind('KubePrismConfig', 'port: "7445"'), 'KubePrismConfig.port'],
  ['1.14.0', kind('DHCPv4Config', 'name: eth0, ignoreRoutes: maybe'), 'DHCPv4Config.ignoreRoutes'],
  ['1.11.6', 'machine: {install: {grubUseUKICmdline: true}}', 'machine.install.grubUseUKICmdline'],
])('on Talos %s, a sync refuses %s, and the reconciler accepts it', (version, patch, path) => {
  expect(admitDocuments(parseConfigDocuments(patch), version).map((finding) => finding.path)).toContain(path);
  expect(faults(patch, version)).not.toContain(path);
});

/** Valid YAML that Talos's parser reads differently. Each row was checked with that parser. */
test.each([
  ['a tab first in a block', '\tserver\nend\n', '"\\tserver\\nend\\n"'],
  ['a tab first behind empty lines', '\n\n\tserver\n', '"\\n\\n\\tserver\\n"'],
  ['a line separator', 'a\u2028b', '"a\\u2028b"'],
  ['a next line', 'a\u0085b\n', '"a\\u0085b\\n"'],
  ['a tab elsewhere', 'server\n\tend\n', '|\n  server\n  \tend'],
])('a string with %s is printed so that Talos can read it', (_what, text, expected) => {
  const printed = printConfigDocuments([{ a: text }]);
  expect(printed).toBe(`a: ${expected}\n`);
  expect(parseConfigDocuments(printed)).toEqual([{ a: text }]);
});
