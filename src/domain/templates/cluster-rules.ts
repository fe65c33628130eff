/** Rules that compare a machine's config with the template's versions, the other machines and the running cluster. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { type ConfigMap, readField } from '../machine-config/config-document';
import { DEFAULT_DNS_DOMAIN } from '../machine-config/render/base-cluster-section';
import { versionOfImage } from '../machine-config/render/kubernetes-images';
import { PLACEHOLDER_HOSTNAME } from '../clusters/placeholder-documents';
import { subnetsOf } from '../machine-config/subnets';
import type { Finding } from '../machine-config/validate/finding';
import { mapIn, textIn } from '../machine-config/validate/field-rule';
import { isUsed, type ConfigTarget } from '../clusters/config-targets';

type Config = readonly ConfigMap[];

const KUBELET = ['machine.kubelet', 'KubeletConfig'];
const CONTROL_PLANE = [
  'cluster.apiServer',
  'cluster.controllerManager',
  'cluster.scheduler',
  'cluster.proxy',
  'KubeAPIServerConfig',
  'KubeControllerManagerConfig',
  'KubeSchedulerConfig',
  'KubeProxyConfig',
];

/**
 * Image tags must match the template's Kubernetes version, or they would bypass the skew and downgrade rules. So would
 * a missing image, which means Talos's default.
 */
export function checkImageTags(config: Config, { kubernetesVersion }: ClusterSpec): Finding[] {
  const isWorker = readField(config, 'machine.type') === 'worker';
  const sections = isWorker ? KUBELET : [...KUBELET, ...CONTROL_PLANE];
  return sections.flatMap((section) => {
    const { image, disabled, enabled } = mapIn(readField(config, section));
    const version = versionOfImage(textIn(image)) ?? /:v(\d+\.\d+\.\d+)/.exec(textIn(image))?.[1];
    const isOff = readField(config, section) === undefined || disabled === true || enabled === false;
    return isOff || version === kubernetesVersion
      ? []
      : [
          {
            path: `${section}.image`,
            code: 'IMAGE_VERSION_MISMATCH',
            reason: `selects ${version === undefined ? 'an unknown Kubernetes version' : `Kubernetes ${version}`}, but kubernetes.version is ${kubernetesVersion}`,
            remedy:
              'Leave the image to kubernetes.version. To pull from another registry, configure a registry mirror.',
          },
        ];
  });
}

export function hostnameOf(config: Config): { readonly path: string; readonly name: string } | undefined {
  return [
    'machine.kubelet.extraArgs.hostname-override',
    'machine.network.hostname',
    'HostnameConfig.hostname',
  ]
    .map((path) => ({ path, name: textIn(readField(config, path)).toLowerCase() }))
    .find(({ name }) => name !== '' && name !== PLACEHOLDER_HOSTNAME);
}

/** A Node's name omits the domain, unless the config asks for the full name. */
function nodeNameOf(config: Config): string | undefined {
  const { path = '', name } = hostnameOf(config) ?? {};
  const isFull =
    path.endsWith('override') ||
    ['machine.kubelet', 'KubeNodeConfig'].some((at) => readField(config, `${at}.registerWithFQDN`) === true);
  return isFull ? name : name?.split('.')[0];
}

export function sharedHostnames(targets: readonly ConfigTarget[]): (config: Config) => Finding[] {
  const users = new Map<string | undefined, number>();
  for (const {
    top,
    machines,
    set: { source },
  } of targets) {
    const name = nodeNameOf(top.documents);
    users.set(
      name,
      (users.get(name) ?? 0) + (source.kind === 'class' && source.size === 'unlimited' ? Infinity : machines),
    );
  }
  return (config) => {
    const hostname = hostnameOf(config);
    const name = nodeNameOf(config);
    return hostname === undefined || (users.get(name) ?? 0) < 2
      ? []
      : [
          {
            path: hostname.path,
            code: 'HOSTNAME_SHARED',
            reason: `gives several machines the name "${name}", so they would share one Node and etcd member name`,
            remedy: 'Set a different hostname in each Machine document, or leave the names to Quorate.',
          },
        ];
  };
}

const networkPathOf = (config: Config): string =>
  readField(config, 'KubeNetworkConfig') === undefined ? 'cluster.network' : 'KubeNetworkConfig';

function networkOf(config: Config): Record<string, string[]> {
  const network = mapIn(readField(config, networkPathOf(config)));
  return { ...subnetsOf(network), dnsDomain: [textIn(network['dnsDomain']) || DEFAULT_DNS_DOMAIN] };
}

/** Rejects network changes, except appending a second IP family or matching the control plane. */
export function networkChanges(
  stored: readonly ConfigTarget[],
): (config: Config, before: Config) => Finding[] {
  const running = networkOf(stored.find(isUsed)?.top.documents ?? []);
  return (config, before) =>
    Object.entries(networkOf(config)).flatMap(([field, values]) => {
      const was = networkOf(before)[field] ?? [];
      const isKept = [was, running[field] ?? []].some((old) =>
        old.every((value, index) => values[index] === value),
      );
      return isKept
        ? []
        : [
            {
              path: `${networkPathOf(config)}.${field}`,
              code: 'NETWORK_IMMUTABLE',
              reason: `changes from ${was.join(', ')} to ${values.join(', ')}, but existing Nodes, Services and pods keep the old value`,
              remedy: 'Keep the previous value, or create a new cluster.',
            },
          ];
    });
}

export function checkRename(config: Config, before: Config): Finding[] {
  const nameOf = (one: Config): string =>
    nodeNameOf(one) ??
    (readField(one, 'HostnameConfig.auto') === 'stable' ? 'a name that Talos generates' : 'the default name');
  return nameOf(config) === nameOf(before)
    ? []
    : [
        {
          path: hostnameOf(config)?.path ?? 'HostnameConfig',
          code: 'HOSTNAME_CHANGED',
          reason: `renames running machines from ${nameOf(before)} to ${nameOf(config)}; each registers as a new Node`,
          remedy:
            'Drain the old Node first and delete it afterwards. Local volumes stay bound to the old name.',
        },
      ];
}

/** Quorate sets the public issuer in `cluster.apiServer`, which Talos refuses together with the documents that replace it. */
export function checkWorkloadIdentity(config: Config, { features }: ClusterSpec): Finding[] {
  const path = 'cluster.apiServer';
  const isIgnored =
    features.workloadIdentity === true &&
    readField(config, 'machine.type') !== 'worker' &&
    readField(config, path) === undefined;
  return isIgnored
    ? [
        {
          path,
          code: 'CONFIG_CONFLICT',
          reason: 'is removed, so features.workloadIdentity has no effect',
          remedy: 'Configure the API server in cluster.apiServer, or turn workload identity off.',
        },
      ]
    : [];
}
