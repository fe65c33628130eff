/** Finds values in non-v1alpha1 documents that parse but fail Talos's validation. */
import { isAddress, isSubnet } from './check-shape';
import { isMap, textOf, valueAt, type ConfigMap, type ConfigValue } from '../config-document';
import { invalid, listOf, type Finding } from './finding';
import type { FieldsShape } from '../schema/field-shape';
import { checkEncryptionKeys } from './node-value-rules';
import { numberIn } from './field-rule';

/** Checks a document's values. `isComplete` means that all enum values of the target Talos version are known. */
export function checkDocumentValues(
  document: ConfigMap,
  kind: string,
  shape: FieldsShape,
  isComplete: boolean,
): Finding[] {
  const named = shape.fields.has('name') && !NAMELESS.includes(kind) ? ['name'] : [];
  const required = [...named, ...(REQUIRED[kind]?.split(' ') ?? [])];
  return [
    ...required
      .filter((path) => !isFilled(valueAt(document, path)))
      .map((path) => invalid(`${kind}.${path}`, 'is required', 'Set it.')),
    ...(RULES[kind]?.(document, isComplete) ?? []),
    ...(shape.fields.has('routes') ? checkLink(document, kind) : []),
    ...(Object.hasOwn(VOLUMES, kind) ? checkVolume(document, kind) : []),
    ...(isComplete && shape.fields.has('encryption') ? checkEncryption(document, kind) : []),
  ];
}

function checkEncryption({ encryption }: ConfigMap, kind: string): Finding[] {
  const at = `${kind}.encryption`;
  const { provider, keys } = isMap(encryption) ? encryption : {};
  const isNamed = isFilled(provider) && textOf(provider ?? '').toLowerCase() !== 'none';
  if (!isMap(encryption) || !(isNamed || isFilled(keys))) {
    return [];
  }
  return [
    ...refuseUnless(isNamed, [`${at}.provider`, 'is required', 'Set provider: luks2.']),
    ...checkEncryptionKeys(encryption, at),
  ];
}

/** Matches the unspecified address, `0.0.0.0` or `::`, with or without a prefix length. */
const UNSPECIFIED = /^(?:0(?:\.0){3}|[0:]+)(?:\/|$)/;

function checkLink({ addresses, routes }: ConfigMap, kind: string): Finding[] {
  return [
    ...listOf(addresses).flatMap(({ address }, i) =>
      refuseUnless(isFilled(address) && !UNSPECIFIED.test(textOf(address ?? '')), [
        `${kind}.addresses.${i}.address`,
        'is not a valid host address',
        'Use CIDR notation, such as 192.0.2.5/24.',
      ]),
    ),
    ...listOf(routes).flatMap(({ destination }, i) =>
      refuseUnless(!isFilled(destination) || !UNSPECIFIED.test(textOf(destination ?? '')), [
        `${kind}.routes.${i}.destination`,
        'must not be the unspecified address',
        'For a default route, omit the destination and set only the gateway.',
      ]),
    ),
  ];
}

const VOLUMES: Readonly<Record<string, string>> = {
  RawVolumeConfig: 'partition',
  SwapVolumeConfig: 'partition',
  UserVolumeConfig: 'partition',
};

const typeOf = ({ volumeType }: ConfigMap, kind: string): string | undefined =>
  isFilled(volumeType) ? textOf(volumeType ?? '').toLowerCase() : VOLUMES[kind];

function checkVolume(document: ConfigMap, kind: string): Finding[] {
  const { name, provisioning } = document;
  const type = typeOf(document, kind);
  const written = isMap(provisioning) ? provisioning : {};
  const sizes = ['minSize', 'maxSize'].filter((key) => isFilled(written[key]));
  const at = `${kind}.provisioning`;
  return [
    ...refuseUnless(!isFilled(name) || /^[A-Za-z0-9-]{1,34}$/.test(textOf(name ?? '')), [
      `${kind}.name`,
      'is not a valid volume name',
      'Use at most 34 letters, digits and -.',
    ]),
    ...refuseUnless(type !== 'partition' || sizes.length > 0, [at, 'has no size', 'Set minSize or maxSize.']),
    ...refuseUnless(type !== 'disk' || (sizes.length === 0 && !isFilled(written['grow'])), [
      at,
      'cannot set a size for a whole-disk volume',
      'Remove minSize, maxSize and grow.',
    ]),
    ...refuseUnless(type !== 'directory' || Object.keys(written).length === 0, [
      at,
      'is not allowed for directory volumes',
      'Remove the field.',
    ]),
  ];
}

const NAMELESS = ['TrustedRootsConfig', 'PCIDriverRebindConfig'];

const REQUIRED: Readonly<Record<string, string>> = {
  BondConfig: 'links bondMode',
  ExistingVolumeConfig: 'discovery.volumeSelector.match',
  HCloudVIPConfig: 'link apiToken',
  Layer2VIPConfig: 'link',
  LinkAliasConfig: 'selector.match',
  NetworkRuleConfig: 'portSelector.ports',
  RawVolumeConfig: 'provisioning.diskSelector.match',
  StaticHostConfig: 'hostnames',
  SwapVolumeConfig: 'provisioning.diskSelector.match',
  TCPProbeConfig: 'endpoint',
  VLANConfig: 'parent',
  WatchdogTimerConfig: 'device',
  WireguardConfig: 'privateKey',
};

const SYSTEM_VOLUMES = ['STATE', 'EPHEMERAL', 'IMAGECACHE'];

const RULES: Readonly<Record<string, (document: ConfigMap, isComplete: boolean) => Finding[]>> = {
  BlackholeRouteConfig: ({ name }) =>
    refuseUnless(!isFilled(name) || isSubnet(textOf(name ?? '')), [
      'BlackholeRouteConfig.name',
      'is not a valid subnet',
      'Use a CIDR as the name, such as 192.0.2.0/24.',
    ]),
  EventSinkConfig: ({ endpoint }) =>
    refuseUnless(matches(endpoint, /^\S+:\d+$/), [
      'EventSinkConfig.endpoint',
      'is not a valid endpoint',
      'Use host:port.',
    ]),
  ExtensionServiceConfig: ({ configFiles, environment }) => [
    ...refuseUnless(isFilled(configFiles) || isFilled(environment), [
      'ExtensionServiceConfig',
      'has neither configFiles nor environment',
      'Set one of them.',
    ]),
    ...(Array.isArray(configFiles) ? configFiles : []).flatMap((file, i) =>
      ['content', 'mountPath'].flatMap((key) =>
        refuseUnless(isMap(file) && isFilled(file[key]), [
          `ExtensionServiceConfig.configFiles.${i}.${key}`,
          'is required',
          'Set it.',
        ]),
      ),
    ),
  ],
  HostnameConfig: ({ auto, hostname }) =>
    refuseUnless(isFilled(auto) || isFilled(hostname), [
      'HostnameConfig',
      'has neither auto nor hostname',
      'Set one of them.',
    ]),
  KmsgLogConfig: ({ url }) =>
    refuseUnless(matches(url, /^(?:tcp|udp):\/\/[^/]/), [
      'KmsgLogConfig.url',
      'must be a tcp:// or udp:// address',
      'Use tcp://host:port/.',
    ]),
  KubeSpanConfig: ({ mtu }) =>
    refuseUnless(!isFilled(mtu) || numberIn(mtu) >= 1280, [
      'KubeSpanConfig.mtu',
      'is below 1280',
      'Use at least 1280.',
    ]),
  Layer2VIPConfig: ({ name }) => mustBeAddress('Layer2VIPConfig', name),
  NetworkRuleConfig: checkPorts,
  RegistryMirrorConfig: ({ endpoints }) =>
    (Array.isArray(endpoints) ? endpoints : []).flatMap((endpoint, i) =>
      refuseUnless(isMap(endpoint) && matches(endpoint['url'], /^https?:\/\/[^/]/), [
        `RegistryMirrorConfig.endpoints.${i}.url`,
        'must be an http(s) URL',
        'Use https://host.',
      ]),
    ),
  StaticHostConfig: ({ name }) => mustBeAddress('StaticHostConfig', name),
  TimeSyncConfig: (document) =>
    refuseUnless(!(isMap(document['ntp']) && isMap(document['ptp'])), [
      'TimeSyncConfig',
      'has both ntp and ptp',
      'Keep one of the two.',
    ]),
  UserVolumeConfig: (document) =>
    typeOf(document, 'UserVolumeConfig') === 'directory'
      ? []
      : refuseUnless(isFilled(valueAt(document, 'provisioning.diskSelector.match')), [
          'UserVolumeConfig.provisioning.diskSelector.match',
          'is required',
          'Add a disk selector, such as !system_disk.',
        ]),
  VLANConfig: ({ vlanID }) =>
    refuseUnless(numberIn(vlanID) >= 1 && numberIn(vlanID) <= 4094, [
      'VLANConfig.vlanID',
      'must be between 1 and 4094',
      'Use a valid VLAN ID.',
    ]),
  VolumeConfig: ({ name, provisioning }, isComplete) => [
    ...refuseUnless(!isComplete || !isFilled(name) || SYSTEM_VOLUMES.includes(textOf(name ?? '')), [
      'VolumeConfig.name',
      `must be one of ${SYSTEM_VOLUMES.join(', ')}`,
      'Use UserVolumeConfig for custom volumes.',
    ]),
    ...refuseUnless(name !== 'STATE' || !saysWhere(provisioning), [
      'VolumeConfig.provisioning',
      'is not allowed for the STATE volume',
      'Remove it; Talos sets the size and location.',
    ]),
  ],
  ZswapConfig: ({ maxPoolPercent }) =>
    refuseUnless(
      !isFilled(maxPoolPercent) || (numberIn(maxPoolPercent) >= 0 && numberIn(maxPoolPercent) <= 100),
      ['ZswapConfig.maxPoolPercent', 'must be between 0 and 100', 'Specify a percentage.'],
    ),
};

function saysWhere(provisioning: ConfigValue | undefined): boolean {
  return (
    isMap(provisioning) &&
    ['diskSelector.match', 'minSize', 'maxSize', 'grow'].some((path) => isFilled(valueAt(provisioning, path)))
  );
}

const mustBeAddress = (kind: string, name: ConfigValue | undefined): Finding[] =>
  refuseUnless(!isFilled(name) || isAddress(textOf(name ?? '')), [
    `${kind}.name`,
    'is not a valid IP address',
    'Use an address as the name, such as 192.0.2.1.',
  ]);

/** Checks that each entry is a port or a port range, such as `80` or `8000-8100`. */
function checkPorts(document: ConfigMap): Finding[] {
  const ports = valueAt(document, 'portSelector.ports');
  return (Array.isArray(ports) ? ports : []).flatMap((port, i) => {
    const [, from = '', to = from] = /^(\d+)(?:-(\d+))?$/.exec(textOf(port)) ?? [];
    return refuseUnless(from !== '' && Number(from) <= Number(to) && Number(to) <= 65_535, [
      `NetworkRuleConfig.portSelector.ports.${i}`,
      'is not a valid port or port range',
      'Use a value such as 80 or 8000-8100.',
    ]);
  });
}

function isFilled(value: ConfigValue | undefined): boolean {
  const isEmptyList = Array.isArray(value) && value.length === 0;
  return value !== undefined && value !== null && value !== '' && !isEmptyList;
}

const matches = (value: ConfigValue | undefined, pattern: RegExp): boolean =>
  typeof value === 'string' && pattern.test(value);

const refuseUnless = (holds: boolean, fault: readonly [string, string, string]): Finding[] =>
  holds ? [] : [invalid(...fault)];
