/** Patches in Talos 1.14's form that Quorate translates. Each case lists the patches that one machine gets. */
const doc = (kind: string, body: string): string => `apiVersion: v1alpha1\nkind: ${kind}\n${body}\n`;
const deletion = (kind: string, name?: string): string =>
  doc(kind, `${name === undefined ? '' : `name: ${name}\n`}$patch: delete`);

const ROLE = 'node-role.kubernetes.io/control-plane';
const taint = (value: string): string => doc('KubeNodeConfig', `taints: {${ROLE}: ${value}}`);
const DELETE = '{$patch: delete}';
const provider = (name: string): string =>
  doc('KubeCredentialProviderConfig', `configuration: {providers: [{name: ${name}}]}`);
const podSecurity = (configuration: string): string =>
  doc('KubeAdmissionControlConfig', `name: PodSecurity\nconfiguration: ${configuration}`);
const WEBHOOK = doc('KubeAuthorizerConfig', 'name: gate\ntype: Webhook\nwebhook: {timeout: 3s}');
const RBAC = doc('KubeAuthorizerConfig', 'name: rbac\ntype: RBAC');
const DUAL_STACK = 'podSubnets: [10.8.0.0/16, "fd00:8::/56"]\nserviceSubnets: [10.9.0.0/20, "fd00:9::/112"]';
const OWN_DISCOVERY = doc('DiscoveryServiceConfig', 'name: own\nendpoint: https://discovery.example/');
const MOUNT = '{destination: /var/disks, source: /var/disks, type: bind, options: [bind, rw]}';

export const PATCHES_OF_ANY_MACHINE: readonly string[][] = [
  [],
  [doc('KubeletConfig', 'config: {maxPods: 180}\nextraArgs: {v: "2"}\nclusterDNS: [10.96.0.11]')],
  [doc('KubeletConfig', 'defaultRuntimeSeccompProfileEnabled: false')],
  [
    doc('KubeletConfig', 'config: {evictionHard: {a: b}}'),
    doc('KubeletConfig', 'config: {evictionHard: {c: d}}'),
  ],
  [
    deletion('KubeletConfig'),
    `machine: {kubelet: {defaultRuntimeSeccompProfileEnabled: true, extraMounts: [${MOUNT}]}}`,
  ],
  [provider('first')],
  [provider('first'), provider('second')],
  [provider('first'), deletion('KubeCredentialProviderConfig')],
  [doc('KubeNodeConfig', 'labels: {a: b}\nannotations: {c: d}\ntaints: {e: "f:NoExecute"}')],
  [doc('KubeNodeConfig', 'registerWithFQDN: true\nnodeIP: {validSubnets: [192.0.2.0/24]}')],
  [doc('KubeNodeConfig', 'labels: {a: b, c: d}'), doc('KubeNodeConfig', `labels: {a: ${DELETE}}`)],
  [doc('KubePrismConfig', 'port: 7446')],
  [deletion('KubePrismConfig')],
  ['machine: {features: {kubePrism: {enabled: true, port: 7447}}}', deletion('KubePrismConfig')],
  [doc('ResolverConfig', 'hostDNS: {enabled: true, forwardKubeDNSToHost: false, resolveMemberNames: true}')],
  [deletion('ResolverConfig')],
  [doc('DiscoveryServiceConfig', 'name: default\nendpoint: https://discovery.example/')],
  [deletion('DiscoveryServiceConfig', 'default')],
  [deletion('DiscoveryServiceConfig', 'default'), OWN_DISCOVERY],
  [OWN_DISCOVERY, deletion('DiscoveryServiceConfig', 'default')],
  [doc('KubeNetworkConfig', `dnsDomain: corp.example\n${DUAL_STACK}`)],
  [deletion('KubeFlannelCNIConfig')],
  [deletion('KubeAdmissionControlConfig', 'PodSecurity')],
  [deletion('KubeProxyConfig')],
];

export const PATCHES_OF_CONTROL_PLANES: readonly string[][] = [
  [taint(DELETE)],
  [taint('PreferNoSchedule')],
  [taint('PreferNoSchedule'), taint(DELETE)],
  [taint('PreferNoSchedule'), taint('NoSchedule')],
  [taint(DELETE), taint('NoSchedule')],
  [doc('KubeNetworkConfig', 'nodeCIDRMaskSizeIPv4: 24\nnodeCIDRMaskSizeIPv6: 64')],
  [
    doc('KubeNetworkConfig', 'nodeCIDRMaskSizeIPv4: 26\nnodeCIDRMaskSizeIPv6: 66'),
    doc('KubeNetworkConfig', DUAL_STACK),
  ],
  [doc('KubeFlannelCNIConfig', 'kubeNetworkPoliciesEnabled: true\nextraArgs: [--iface=eth1]')],
  [doc('KubeFlannelCNIConfig', 'kubeNetworkPoliciesEnabled: true'), deletion('KubeFlannelCNIConfig')],
  [
    deletion('KubeNetworkConfig'),
    deletion('KubeFlannelCNIConfig'),
    'cluster: {network: {dnsDomain: corp.example}}',
  ],
  [doc('KubeProxyConfig', 'enabled: false')],
  [doc('KubeProxyConfig', 'mode: ipvs\nextraArgs: {ipvs-strict-arp: "true"}')],
  [deletion('KubeProxyConfig'), 'cluster: {proxy: {disabled: true}}'],
  [doc('KubeCoreDNSConfig', 'enabled: false\nimage: registry.example/coredns:v1.13.1')],
  [deletion('KubeCoreDNSConfig')],
  [
    doc(
      'KubeAPIServerConfig',
      'extraArgs: {event-ttl: 2h}\nenv: {A: b}\napiPort: 7443\ncertExtraSANs: [a.test]',
    ),
  ],
  [doc('KubeAPIServerConfig', 'resources: {limits: {memory: 2Gi}}\nstartupProbes: false')],
  [deletion('KubeAPIServerConfig'), 'cluster: {apiServer: {extraArgs: {event-ttl: 2h}}}'],
  [podSecurity('{defaults: {enforce: restricted}, exemptions: {namespaces: [storage]}}')],
  [podSecurity(`{defaults: {warn: ${DELETE}}}`)],
  [
    podSecurity('{exemptions: {namespaces: [a]}}'),
    podSecurity(`{defaults: {audit: ${DELETE}, enforce: restricted}}`),
  ],
  [
    doc(
      'KubeAuditPolicyConfig',
      'configuration: {apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None}]}',
    ),
  ],
  [doc('KubeAuthenticationConfig', 'configuration: {anonymous: {enabled: false}, jwt: []}')],
  [WEBHOOK],
  [WEBHOOK, RBAC],
  [WEBHOOK, doc('KubeAuthorizerConfig', 'name: gate\nwebhook: {failurePolicy: Deny}')],
  [WEBHOOK, deletion('KubeAuthorizerConfig', 'gate')],
  [deletion('KubeAuthorizerConfig', 'rbac'), WEBHOOK, RBAC],
  [doc('KubeServiceAccountConfig', 'accepted: {audiences: [a, b]}')],
  [
    doc(
      'KubeServiceAccountConfig',
      'issuer: {issuerURL: "https://a.test"}\naccepted: {issuers: ["https://b.test"]}',
    ),
  ],
  [doc('KubeControllerManagerConfig', 'extraArgs: {bind-address: 0.0.0.0}\nresources: {requests: {cpu: 1}}')],
  [doc('KubeControllerManagerConfig', 'enabled: false'), doc('KubeSchedulerConfig', 'enabled: false')],
  [doc('KubeSchedulerConfig', 'config: {percentageOfNodesToScore: 50}\nenv: {A: b}')],
  [deletion('KubeSchedulerConfig'), deletion('KubeControllerManagerConfig')],
];
