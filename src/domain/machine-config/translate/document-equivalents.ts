/**
 * The v1alpha1 equivalents of the documents that `talosctl gen config` writes from Talos 1.14 on. Quorate's base config
 * keeps the v1alpha1 fields, because the documents lack `extraVolumes` and `extraMounts`, and Talos refuses a document
 * beside the field that it replaces. Source: pkg/machinery/config/generate and types/k8s in Talos 1.14.0-rc.1.
 */
import { isMap, textOf, valueAt, type ConfigMap, type ConfigValue } from '../config-document';
import { subnetsOf } from '../subnets';
import { isGiven, mapIn } from '../validate/field-rule';
import {
  deletePlugin,
  translateAuthorizer,
  translatePlugin,
  translateServiceAccount,
} from './api-server-documents';
import { resetAuthentication, translateAuthentication } from './authentication';
import {
  DELETE,
  isDeletion,
  NoEquivalent,
  ofKind,
  wholeDocument,
  withoutKeys,
  writtenAt,
  type DocumentEquivalent,
  type Effect,
  type Settings,
  type Surroundings,
  type Translate,
} from './equivalent';
import { PROXY_CONFIG } from './proxy-config';

const CONTROL_PLANE_ROLE = 'node-role.kubernetes.io/control-plane';
const TAINTS = 'machine.nodeTaints';
const CREDENTIALS = 'machine.kubelet.credentialProviderConfig';
const CNI = 'cluster.network.cni';

const sameNames = (section: string, names: string): Record<string, string> =>
  Object.fromEntries(names.split(' ').map((name) => [name, `${section}.${name}`]));

const negated =
  (path: string): Translate =>
  (value) => ({ [path]: typeof value === 'boolean' ? !value : value });

/** v1alpha1 has no such field, and behaves as if it had this value. */
const fixedAt =
  (fixed: string): Translate =>
  (value) =>
    textOf(value) === fixed ? {} : new NoEquivalent();

const roleTaintIn = (document: ConfigMap): ConfigValue | undefined =>
  mapIn(document['taints'])[CONTROL_PLANE_ROLE];

/** With v1alpha1, Talos sets the control-plane taint to NoSchedule itself, unless it may schedule pods there. */
const taints: Translate = (value, document, { earlier }) => {
  const allowsPods = { 'cluster.allowSchedulingOnControlPlanes': true };
  const role = roleTaintIn(document);
  if (isDeletion(value)) {
    return { ...allowsPods, [TAINTS]: value };
  }
  if (!isDeletion(role)) {
    const isDefault = role === undefined || /^:?NoSchedule$/.test(textOf(role));
    return { ...(!isDefault && allowsPods), [TAINTS]: value };
  }
  const { [CONTROL_PLANE_ROLE]: _role, ...others } = mapIn(value);
  const settings = { ...allowsPods, ...(Object.keys(others).length > 0 && { [TAINTS]: others }) };
  return ofKind(earlier, document['kind']).some((one) => typeof roleTaintIn(one) === 'string')
    ? [...withoutKeys(TAINTS, [CONTROL_PLANE_ROLE]), settings]
    : settings;
};

/** With v1alpha1, Talos always gives a control plane's Node its role label. */
const labels: Translate = (value) =>
  isMap(value) && isDeletion(value[CONTROL_PLANE_ROLE])
    ? new NoEquivalent('Remove the deletion of the control-plane label.')
    : { 'machine.nodeLabels': value };

/** The controller manager exits if it gets a mask size for a family that the cluster lacks. */
const maskSize =
  (family: 'ipv4' | 'ipv6'): Translate =>
  (value, document, { all }) => {
    const written = [document, ...all]
      .map((one) => (one['kind'] === document['kind'] ? one : mapIn(valueAt(one, 'cluster.network'))))
      .filter(({ podSubnets }) => Array.isArray(podSubnets));
    const [network = {}] = written[0] === document ? written : written.toReversed();
    const hasFamily = subnetsOf(network).podSubnets.some((one) => one.includes(':') === (family === 'ipv6'));
    const flag = `cluster.controllerManager.extraArgs.node-cidr-mask-size-${family}`;
    return hasFamily && value !== 0 ? { [flag]: isDeletion(value) ? value : textOf(value) } : {};
  };

/** Talos replaces this field of the document, and would merge the one in v1alpha1. */
const credentialProviders: Translate = (value, { kind }, { earlier }) =>
  ofKind(earlier, kind).some((one) => isGiven(one['configuration']))
    ? [{ [CREDENTIALS]: DELETE }, { [CREDENTIALS]: value }]
    : { [CREDENTIALS]: value };

/** Deleting a document leaves alone what an earlier patch has set in v1alpha1. */
const unlessWritten =
  (path: string, settings: Settings) =>
  (_: ConfigMap, { earlier }: Surroundings): Effect => {
    const last = writtenAt(earlier, path).at(-1);
    return last === true || (isMap(last) && !isDeletion(last)) ? {} : settings;
  };

function deleteFlannel({ kind }: ConfigMap, { earlier, all }: Surroundings): Effect {
  // Talos needs both deletions before it accepts `cluster.network`, in which flannel is the default.
  if (ofKind(all, 'KubeNetworkConfig').some(isDeletion) && writtenAt(all, 'cluster.network').length > 0) {
    return {};
  }
  const off = { [`${CNI}.name`]: 'none' };
  const hasSettings = (one: ConfigMap): boolean => 'extraArgs' in one || 'kubeNetworkPoliciesEnabled' in one;
  return ofKind(earlier, kind).some(hasSettings) ? [off, { [`${CNI}.flannel`]: DELETE }] : off;
}

/** v1alpha1 has one discovery service, so one of another name must take the place of the default one. */
function discoveryService({ kind, name, endpoint }: ConfigMap, { all }: Surroundings): Effect {
  const services = ofKind(all, kind);
  const deleted = services.filter(isDeletion).map((one) => one['name']);
  const isOnly = ['default', ...services.map((one) => one['name'])].every(
    (other) => other === name || deleted.includes(other),
  );
  return name === 'default' || isOnly
    ? {
        'cluster.discovery.enabled': true,
        ...(endpoint !== undefined && { 'cluster.discovery.registries.service.endpoint': endpoint }),
      }
    : new NoEquivalent('Configure one discovery service, with name: default.');
}

function deleteDiscoveryService(document: ConfigMap, around: Surroundings): Effect {
  const last = ofKind(around.earlier, document['kind']).findLast((one) => !isDeletion(one));
  const off = unlessWritten('cluster.discovery.enabled', { 'cluster.discovery.enabled': false });
  return (last?.['name'] ?? 'default') === document['name'] ? off(document, around) : {};
}

export const DOCUMENT_EQUIVALENTS: Readonly<Record<string, DocumentEquivalent>> = {
  KubeletConfig: {
    replaces: 'machine.kubelet',
    fields: {
      ...sameNames('machine.kubelet', 'image extraArgs clusterDNS defaultRuntimeSeccompProfileEnabled'),
      config: 'machine.kubelet.extraConfig',
    },
  },
  KubeCredentialProviderConfig: {
    replaces: 'machine.kubelet',
    fields: { configuration: credentialProviders },
    judgedAs: { configuration: CREDENTIALS },
    deleted: unlessWritten(CREDENTIALS, { [CREDENTIALS]: DELETE }),
  },
  KubeNodeConfig: {
    replaces: 'machine.kubelet',
    fields: {
      ...sameNames('machine.kubelet', 'skipNodeRegistration registerWithFQDN nodeIP'),
      annotations: 'machine.nodeAnnotations',
      labels,
      taints,
    },
    judgedAs: { labels: 'machine.nodeLabels', taints: TAINTS },
  },
  KubePrismConfig: {
    replaces: 'machine.features.kubePrism',
    fields: { port: 'machine.features.kubePrism.port' },
    present: () => ({ 'machine.features.kubePrism.enabled': true }),
    deleted: unlessWritten('machine.features.kubePrism.enabled', {
      'machine.features.kubePrism.enabled': false,
    }),
  },
  ResolverConfig: {
    replaces: 'machine.features.hostDNS',
    fields: { hostDNS: 'machine.features.hostDNS' },
    deleted: unlessWritten('machine.features.hostDNS.enabled', { 'machine.features.hostDNS': DELETE }),
    keepsOtherFields: true,
  },
  DiscoveryServiceConfig: {
    replaces: 'cluster.discovery',
    ...wholeDocument('name', 'endpoint'),
    present: discoveryService,
    deleted: deleteDiscoveryService,
  },
  KubeNetworkConfig: {
    replaces: 'cluster.network',
    fields: {
      ...sameNames('cluster.network', 'dnsDomain podSubnets serviceSubnets'),
      nodeCIDRMaskSizeIPv4: maskSize('ipv4'),
      nodeCIDRMaskSizeIPv6: maskSize('ipv6'),
    },
  },
  KubeFlannelCNIConfig: {
    replaces: 'cluster.network',
    fields: {
      ...sameNames('cluster.network.cni.flannel', 'extraArgs kubeNetworkPoliciesEnabled'),
      backendType: fixedAt('vxlan'),
      backendPort: fixedAt('4789'),
    },
    present: () => ({ 'cluster.network.cni.name': 'flannel' }),
    deleted: deleteFlannel,
  },
  KubeProxyConfig: {
    replaces: 'cluster.proxy',
    fields: {
      ...sameNames('cluster.proxy', 'image mode extraArgs'),
      enabled: negated('cluster.proxy.disabled'),
      config: PROXY_CONFIG,
    },
  },
  KubeCoreDNSConfig: {
    replaces: 'cluster.coreDNS',
    fields: { image: 'cluster.coreDNS.image', enabled: negated('cluster.coreDNS.disabled') },
  },
  KubeAPIServerConfig: {
    replaces: 'cluster.apiServer',
    fields: {
      ...sameNames('cluster.apiServer', 'image extraArgs env resources'),
      apiPort: 'cluster.controlPlane.localAPIServerPort',
      certExtraSANs: 'cluster.apiServer.certSANs',
      startupProbes: fixedAt('false'),
    },
  },
  KubeAdmissionControlConfig: {
    replaces: 'cluster.apiServer',
    ...wholeDocument('name', 'configuration'),
    present: translatePlugin,
    deleted: deletePlugin,
  },
  KubeAuditPolicyConfig: {
    replaces: 'cluster.apiServer',
    fields: { configuration: 'cluster.apiServer.auditPolicy' },
    deleted: unlessWritten('cluster.apiServer.auditPolicy', { 'cluster.apiServer.auditPolicy': DELETE }),
  },
  KubeAuthorizerConfig: {
    replaces: 'cluster.apiServer',
    ...wholeDocument('name', 'type', 'webhook'),
    present: translateAuthorizer,
    deleted: translateAuthorizer,
  },
  KubeAuthenticationConfig: {
    replaces: 'cluster.apiServer',
    ...wholeDocument('configuration'),
    present: translateAuthentication,
    deleted: resetAuthentication,
  },
  KubeServiceAccountConfig: {
    replaces: 'cluster.serviceAccount',
    ...wholeDocument('issuer', 'accepted'),
    present: translateServiceAccount,
  },
  KubeControllerManagerConfig: {
    replaces: 'cluster.controllerManager',
    fields: {
      ...sameNames('cluster.controllerManager', 'image extraArgs env resources'),
      enabled: negated('machine.controlPlane.controllerManager.disabled'),
    },
  },
  KubeSchedulerConfig: {
    replaces: 'cluster.scheduler',
    fields: {
      ...sameNames('cluster.scheduler', 'image extraArgs env resources config'),
      enabled: negated('machine.controlPlane.scheduler.disabled'),
    },
  },
};

export const equivalentOf = (kind: string): DocumentEquivalent | undefined =>
  Object.hasOwn(DOCUMENT_EQUIVALENTS, kind) ? DOCUMENT_EQUIVALENTS[kind] : undefined;
