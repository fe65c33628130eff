/** Talos's rules for a complete config, beyond field names and types. */
import { identityOf, isMap, textOf, valueAt, type ConfigMap, type ConfigValue } from '../config-document';
import { isFilled, type Finding } from './finding';

const finding = (path: string, code: string, reason: string, remedy: string): Finding => ({
  path,
  code,
  reason,
  remedy,
});

const REQUIRED = ['machine.type', 'machine.token', 'cluster.controlPlane.endpoint', 'cluster.token'];
const REQUIRED_OF_CONTROL_PLANES = [
  'machine.ca.crt',
  'machine.ca.key',
  'cluster.ca.crt',
  'cluster.ca.key',
  'cluster.etcd.ca.crt',
  'cluster.etcd.ca.key',
];
/** A control plane needs these fields too, unless it has the document that replaces them. */
const REQUIRED_WITHOUT_DOCUMENT: Readonly<Record<string, readonly string[]>> = {
  KubeAggregatorCAConfig: ['cluster.aggregatorCA.crt', 'cluster.aggregatorCA.key'],
  KubeServiceAccountConfig: ['cluster.serviceAccount.key'],
};
const FORBIDDEN_ON_WORKERS = [
  'machine.ca.key',
  'cluster.ca.key',
  'cluster.aggregatorCA.key',
  'cluster.serviceAccount.key',
  'cluster.etcd',
];
const IMAGES = [
  'machine.kubelet',
  'cluster.apiServer',
  'cluster.controllerManager',
  'cluster.scheduler',
  'cluster.proxy',
];

/** @param kinds those of the config's other documents. */
export function checkV1Alpha1(document: ConfigMap, kinds: readonly string[]): Finding[] {
  const type = valueAt(document, 'machine.type');
  return [
    ...missing(document, REQUIRED),
    ...(type === 'controlplane' ? checkControlPlane(document, kinds) : []),
    ...(type === 'worker' || type === 'join' ? checkWorker(document) : []),
    ...checkType(type),
    ...checkInstall(document),
    ...checkEndpoint(valueAt(document, 'cluster.controlPlane.endpoint')),
    ...checkDiscovery(document),
    ...IMAGES.flatMap((section) => checkImage(document, `${section}.image`)),
    ...checkPersist(document),
  ];
}

function missing(document: ConfigMap, paths: readonly string[]): Finding[] {
  return paths
    .filter((path) => !isFilled(valueAt(document, path)))
    .map((path) => finding(path, 'CONFIG_FIELD_MISSING', 'is required', 'Set it.'));
}

function checkType(type: ConfigValue | undefined): Finding[] {
  return ['controlplane', 'worker', 'join', 'init', undefined].includes(type as string | undefined)
    ? []
    : [
        finding(
          'machine.type',
          'CONFIG_VALUE_INVALID',
          'is not a valid machine type',
          'Use controlplane or worker.',
        ),
      ];
}

function checkControlPlane(document: ConfigMap, kinds: readonly string[]): Finding[] {
  const secrets = ['cluster.secretboxEncryptionSecret', 'cluster.aescbcEncryptionSecret'];
  const given = secrets.filter((path) => isFilled(valueAt(document, path)));
  const encryption =
    given.length === 1
      ? []
      : [
          finding(
            secrets[0] ?? '',
            'CONFIG_FIELD_MISSING',
            'exactly one encryption secret is required',
            'Set one.',
          ),
        ];
  const keys = Object.entries(REQUIRED_WITHOUT_DOCUMENT).flatMap(([kind, paths]) =>
    kinds.includes(kind) ? [] : paths,
  );
  return [...missing(document, [...REQUIRED_OF_CONTROL_PLANES, ...keys]), ...encryption];
}

function checkWorker(document: ConfigMap): Finding[] {
  const trust =
    isFilled(valueAt(document, 'machine.ca.crt')) || isFilled(valueAt(document, 'machine.acceptedCAs'));
  return [
    ...FORBIDDEN_ON_WORKERS.filter((path) => isFilled(valueAt(document, path))).map((path) =>
      finding(path, 'CONFIG_FIELD_FORBIDDEN', 'is not allowed on a worker', 'Remove it.'),
    ),
    ...(trust
      ? []
      : [finding('machine.ca', 'CONFIG_FIELD_MISSING', 'trusted CA certificates are required', 'Set it.')]),
  ];
}

function checkInstall(document: ConfigMap): Finding[] {
  const install = valueAt(document, 'machine.install');
  if (!isMap(install) || !(isFilled(install['disk']) || isFilled(install['diskSelector']))) {
    return [
      finding('machine.install', 'CONFIG_FIELD_MISSING', 'a disk or a disk selector is required', 'Set one.'),
    ];
  }
  const args = install['extraKernelArgs'];
  const clash = Array.isArray(args) && args.length > 0 && install['grubUseUKICmdline'] === true;
  return clash
    ? [
        finding(
          'machine.install.extraKernelArgs',
          'CONFIG_CONFLICT',
          'cannot be used with grubUseUKICmdline, the default in clusters created with Talos 1.12 or later',
          'Move the arguments to kernelArgs in the template, or set machine.install.grubUseUKICmdline to false.',
        ),
      ]
    : [];
}

function checkEndpoint(endpoint: ConfigValue | undefined): Finding[] {
  const isUrl =
    typeof endpoint === 'string' && /^https:\/\/(\[[0-9a-fA-F:.]+\]|[^/:\s]+)(:\d+)?\/?$/.test(endpoint);
  return !isFilled(endpoint) || isUrl
    ? []
    : [
        finding(
          'cluster.controlPlane.endpoint',
          'CONFIG_VALUE_INVALID',
          'must be an https URL with a host and port',
          'Use https://host:port.',
        ),
      ];
}

function checkDiscovery(document: ConfigMap): Finding[] {
  const at = 'cluster.discovery.registries.service.endpoint';
  const endpoint = valueAt(document, at);
  const isOn = valueAt(document, 'cluster.discovery.enabled') === true;
  return [
    ...(isOn ? missing(document, ['cluster.id', 'cluster.secret']) : []),
    ...(typeof endpoint === 'string' && !/^https?:\/\/[^/]+\/?$/.test(endpoint)
      ? [finding(at, 'CONFIG_VALUE_INVALID', 'must be an http(s) URL without a path', 'Use https://host/.')]
      : []),
  ];
}

/** Talos 1.11 and later read the Kubernetes version from the image tag, even with a digest. */
function checkImage(document: ConfigMap, path: string): Finding[] {
  const image = valueAt(document, path);
  return typeof image !== 'string' || image === '' || /:v\d+\.\d+\.\d+[^@/]*(@|$)/.test(image)
    ? []
    : [finding(path, 'CONFIG_VALUE_INVALID', 'has no version tag', 'Add a tag in the form :vX.Y.Z.')];
}

function checkPersist(document: ConfigMap): Finding[] {
  return document['persist'] === false
    ? [finding('persist', 'CONFIG_VALUE_INVALID', 'false is not supported', 'Remove it.')]
    : [];
}

export function checkTogether(documents: readonly ConfigMap[]): Finding[] {
  const v1alpha1 = documents.find((d) => identityOf(d).kind === '') ?? {};
  const hostname = documents.find((d) => identityOf(d).kind === 'HostnameConfig');
  if (hostname === undefined) {
    return [];
  }
  const auto = hostname['auto'];
  const both = isFilled(hostname['hostname']) && isFilled(auto) && textOf(auto ?? '').toLowerCase() !== 'off';
  const isStatic = isFilled(valueAt(v1alpha1, 'machine.network.hostname'));
  const conflicts: [boolean, string, string, string][] = [
    [
      both,
      'HostnameConfig.auto',
      'cannot be used with a static hostname',
      'Set auto: off, or remove the hostname.',
    ],
    [isStatic, 'HostnameConfig', 'the host name is already set in the v1alpha1 config', 'Set it once.'],
    [
      !isStatic && valueAt(v1alpha1, 'machine.features.stableHostname') === true,
      'machine.features.stableHostname',
      'cannot be used with a HostnameConfig, which names each machine from Talos 1.12 on',
      'Remove it. The name that a machine gets is already stable.',
    ],
  ];
  return conflicts
    .filter(([isFound]) => isFound)
    .map(([, path, reason, remedy]) => finding(path, 'CONFIG_CONFLICT', reason, remedy));
}
