/**
 * The v1alpha1 equivalents of the documents that `talosctl gen config` writes from Talos 1.14 on. Quorate's base config
 * keeps the v1alpha1 fields, because the documents lack `extraVolumes` and `extraMounts`, and Talos refuses a document
 * beside the field that it replaces. Source: pkg/machinery/config/generate and types/k8s in Talos 1.14.0-rc.1.
 */
import { isMap, textOf, type ConfigMap, type ConfigValue } from '../config-document';

/** Values for v1alpha1 fields, by their dotted paths. */
export type Settings = Readonly<Record<string, ConfigValue>>;

/** The path of the same field in v1alpha1, or a function that returns undefined if the value has no equivalent. */
type FieldEquivalent = string | ((value: ConfigValue, document: ConfigMap) => Settings | undefined);

export interface DocumentEquivalent {
  /** The v1alpha1 section that Talos refuses beside the document. A template that deletes it uses the document itself. */
  readonly replaces: string;
  /** What messages advise, if not that section. */
  readonly instead?: string;
  readonly fields: Readonly<Record<string, FieldEquivalent>>;
  /** What the document sets by its presence; undefined if there is no equivalent for a document of that name. */
  readonly present?: (document: ConfigMap) => Settings | undefined;
  /** What deleting the document means; undefined if that has no equivalent. */
  readonly deleted?: (name: string) => Settings | undefined;
  /** The document's other fields need no translation, and stay in it. */
  readonly keepsOtherFields?: true;
}

const DELETE: ConfigMap = { $patch: 'delete' };
const CONTROL_PLANE_ROLE = 'node-role.kubernetes.io/control-plane';

export const isDeletion = (value: ConfigValue | undefined): boolean =>
  isMap(value) && value['$patch'] === 'delete';

const sameNames = (section: string, names: string): Record<string, string> =>
  Object.fromEntries(names.split(' ').map((name) => [name, `${section}.${name}`]));

const negated =
  (path: string): FieldEquivalent =>
  (value) => ({ [path]: typeof value === 'boolean' ? !value : value });

/** v1alpha1 has no such field, and behaves as if it had this value. */
const fixedAt =
  (fixed: string): FieldEquivalent =>
  (value) =>
    textOf(value) === fixed ? {} : undefined;

/** The document's fields that `present` already puts into a list item. */
const inItem = (...names: readonly string[]): Record<string, FieldEquivalent> =>
  Object.fromEntries(names.map((name) => [name, () => ({})]));

const itemOf = ({ apiVersion: _apiVersion, kind: _kind, ...item }: ConfigMap): ConfigMap => item;

const taints: FieldEquivalent = (value) => {
  const allowsPods = { 'cluster.allowSchedulingOnControlPlanes': true };
  if (isDeletion(value)) {
    return { ...allowsPods, 'machine.nodeTaints': value };
  }
  if (!isMap(value) || !isDeletion(value[CONTROL_PLANE_ROLE])) {
    return { 'machine.nodeTaints': value };
  }
  const { [CONTROL_PLANE_ROLE]: _role, ...others } = value;
  return { ...allowsPods, ...(Object.keys(others).length > 0 && { 'machine.nodeTaints': others }) };
};

/** With v1alpha1, Talos always gives a control plane's Node its role label. */
const labels: FieldEquivalent = (value) =>
  isMap(value) && isDeletion(value[CONTROL_PLANE_ROLE]) ? undefined : { 'machine.nodeLabels': value };

/** The controller manager exits if it gets a mask size for a family that the cluster lacks. */
const maskSize =
  (family: 'ipv4' | 'ipv6'): FieldEquivalent =>
  (value, { podSubnets }) => {
    const isOfFamily = (subnet: ConfigValue): boolean => textOf(subnet).includes(':') === (family === 'ipv6');
    const flag = `cluster.controllerManager.extraArgs.node-cidr-mask-size-${family}`;
    if (Array.isArray(podSubnets) && !podSubnets.some(isOfFamily)) {
      return {};
    }
    return { [flag]: isDeletion(value) ? value : textOf(value) };
  };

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
    instead: 'machine.kubelet.credentialProviderConfig',
    fields: { configuration: 'machine.kubelet.credentialProviderConfig' },
    deleted: () => ({ 'machine.kubelet.credentialProviderConfig': DELETE }),
  },
  KubeNodeConfig: {
    replaces: 'machine.kubelet',
    instead: 'machine.nodeLabels, machine.nodeTaints and machine.kubelet',
    fields: {
      ...sameNames('machine.kubelet', 'skipNodeRegistration registerWithFQDN nodeIP'),
      annotations: 'machine.nodeAnnotations',
      labels,
      taints,
    },
  },
  KubePrismConfig: {
    replaces: 'machine.features.kubePrism',
    fields: { port: 'machine.features.kubePrism.port' },
    present: () => ({ 'machine.features.kubePrism.enabled': true }),
    deleted: () => ({ 'machine.features.kubePrism.enabled': false }),
  },
  ResolverConfig: {
    replaces: 'machine.features.hostDNS',
    fields: { hostDNS: 'machine.features.hostDNS' },
    deleted: () => ({ 'machine.features.hostDNS': DELETE }),
    keepsOtherFields: true,
  },
  DiscoveryServiceConfig: {
    replaces: 'cluster.discovery',
    fields: { ...inItem('name'), endpoint: 'cluster.discovery.registries.service.endpoint' },
    present: ({ name }) => (name === 'default' ? { 'cluster.discovery.enabled': true } : undefined),
    deleted: (name) => (name === 'default' ? { 'cluster.discovery.enabled': false } : undefined),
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
    instead: 'cluster.network.cni',
    fields: {
      ...sameNames('cluster.network.cni.flannel', 'extraArgs kubeNetworkPoliciesEnabled'),
      backendType: fixedAt('vxlan'),
      backendPort: fixedAt('4789'),
    },
    present: () => ({ 'cluster.network.cni.name': 'flannel' }),
    deleted: () => ({ 'cluster.network.cni.name': 'none' }),
  },
  KubeProxyConfig: {
    replaces: 'cluster.proxy',
    fields: {
      ...sameNames('cluster.proxy', 'image mode extraArgs'),
      enabled: negated('cluster.proxy.disabled'),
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
    instead: 'cluster.apiServer.admissionControl',
    fields: inItem('name', 'configuration'),
    present: (document) => ({ 'cluster.apiServer.admissionControl': [itemOf(document)] }),
    deleted: (name) => ({ 'cluster.apiServer.admissionControl': [{ name, ...DELETE }] }),
  },
  KubeAuditPolicyConfig: {
    replaces: 'cluster.apiServer',
    instead: 'cluster.apiServer.auditPolicy',
    fields: { configuration: 'cluster.apiServer.auditPolicy' },
    deleted: () => ({ 'cluster.apiServer.auditPolicy': DELETE }),
  },
  KubeAuthorizerConfig: {
    replaces: 'cluster.apiServer',
    instead: 'cluster.apiServer.authorizationConfig',
    fields: inItem('name', 'type', 'webhook'),
    present: (document) => ({ 'cluster.apiServer.authorizationConfig': [itemOf(document)] }),
  },
  // An API server that v1alpha1 configures never reads this document.
  KubeAuthenticationConfig: {
    replaces: 'cluster.apiServer',
    instead: 'the oidc flags in cluster.apiServer.extraArgs',
    fields: {},
    present: () => undefined,
  },
  KubeServiceAccountConfig: {
    replaces: 'cluster.serviceAccount',
    instead: 'the service-account flags in cluster.apiServer.extraArgs',
    fields: {},
    present: () => undefined,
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
