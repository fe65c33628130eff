/**
 * The flags that Talos gives the control-plane components, and how it merges a config's `extraArgs` into them. Source:
 * controllers/k8s/control_plane_static_pod.go in Talos 1.8.4, 1.9.6, 1.10.9, 1.11.6, 1.12.11 and 1.13.9, and
 * control_plane_final.go in 1.14.0-rc.1. The simulator has no cloud provider, so that flag is left out.
 */
import { podSubnets, serviceSubnets } from '../config/cluster-network';
import type { ClusterSection, ControlPlaneKeys, NodeConfig, StaticPod } from '../config/node-config';
import { extraArgs, type Flags } from './extra-args';

/** A function returns undefined if Talos omits the flag for that config. */
type Value = string | ((cluster: ClusterSection, keys: ControlPlaneKeys) => string | undefined);

interface Terms {
  /** The first and the last minor version of Talos to which the row applies. */
  readonly since?: number;
  readonly until?: number;
  /** By default, a value in `extraArgs` replaces Talos's. */
  readonly merge?: 'denied' | 'additive';
}

type Row = readonly [flag: string, value: Value, terms?: Terms];

const DENIED: Terms = { merge: 'denied' };
const UNSET: Value = () => undefined;

const secret = (name: StaticPod, file: string): string => `/system/secrets/kubernetes/${name}/${file}`;
const setting = (name: StaticPod, file: string): string => `/system/config/kubernetes/${name}/${file}`;
const API = 'kube-apiserver';
const MANAGER = 'kube-controller-manager';
const SCHEDULER = 'kube-scheduler';

const issuer: Value = (_cluster, keys) => keys.issuer;
const services: Value = (cluster) => serviceSubnets(cluster).join();

const hasAuthorizationFlags = (cluster: ClusterSection): boolean =>
  Object.keys(extraArgs(cluster, API)).some((flag) => /^authorization-(mode$|webhook-)/.test(flag));

const maskOf =
  (family: 4 | 6, size: string): Value =>
  (cluster) =>
    podSubnets(cluster).some((subnet) => subnet.includes(':') === (family === 6)) ? size : undefined;

const OLD_CIPHERS = [
  'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
  'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256',
  'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305',
  'TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384',
  'TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305',
  'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
  'TLS_RSA_WITH_AES_256_GCM_SHA384',
  'TLS_RSA_WITH_AES_128_GCM_SHA256',
];
const CIPHERS = [
  'TLS_AES_128_GCM_SHA256',
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
  ...['ECDSA', 'RSA'].flatMap((key) =>
    ['AES_128_GCM_SHA256', 'AES_256_GCM_SHA384', 'CHACHA20_POLY1305', 'CHACHA20_POLY1305_SHA256'].map(
      (cipher) => `TLS_ECDHE_${key}_WITH_${cipher}`,
    ),
  ),
];

const TABLE: Readonly<Record<StaticPod, readonly Row[]>> = {
  [API]: [
    ['admission-control-config-file', setting(API, 'admission-control-config.yaml')],
    ['allow-privileged', 'true'],
    ['anonymous-auth', 'false'],
    ['api-audiences', issuer],
    ['audit-log-maxage', '30'],
    ['audit-log-maxbackup', '10'],
    ['audit-log-maxsize', '100'],
    ['audit-log-path', '/var/log/audit/kube/kube-apiserver.log'],
    ['audit-policy-file', setting(API, 'auditpolicy.yaml')],
    [
      'authorization-config',
      (cluster) => (hasAuthorizationFlags(cluster) ? undefined : setting(API, 'authorization-config.yaml')),
      { since: 9, merge: 'denied' },
    ],
    ['authorization-mode', 'Node,RBAC', { until: 8, merge: 'additive' }],
    [
      'authorization-mode',
      (cluster) => (hasAuthorizationFlags(cluster) ? 'Node,RBAC' : undefined),
      { since: 9, merge: 'additive' },
    ],
    ['bind-address', '0.0.0.0'],
    ['client-ca-file', secret(API, 'ca.crt'), DENIED],
    ['enable-admission-plugins', 'NodeRestriction', { merge: 'additive' }],
    ['enable-bootstrap-token-auth', 'true'],
    ['encryption-provider-config', secret(API, 'encryptionconfig.yaml'), DENIED],
    ['etcd-cafile', secret(API, 'etcd-client-ca.crt'), DENIED],
    ['etcd-certfile', secret(API, 'etcd-client.crt'), DENIED],
    ['etcd-keyfile', secret(API, 'etcd-client.key'), DENIED],
    ['etcd-servers', 'https://127.0.0.1:2379', DENIED],
    ['kubelet-client-certificate', secret(API, 'apiserver-kubelet-client.crt'), DENIED],
    ['kubelet-client-key', secret(API, 'apiserver-kubelet-client.key'), DENIED],
    ['kubelet-preferred-address-types', 'InternalIP,ExternalIP,Hostname'],
    ['profiling', 'false'],
    ['proxy-client-cert-file', secret(API, 'front-proxy-client.crt'), DENIED],
    ['proxy-client-key-file', secret(API, 'front-proxy-client.key'), DENIED],
    ['requestheader-allowed-names', 'front-proxy-client'],
    ['requestheader-client-ca-file', secret(API, 'aggregator-ca.crt'), DENIED],
    ['requestheader-extra-headers-prefix', 'X-Remote-Extra-'],
    ['requestheader-group-headers', 'X-Remote-Group'],
    ['requestheader-username-headers', 'X-Remote-User'],
    ['secure-port', '6443'],
    ['service-account-issuer', issuer],
    ['service-account-key-file', secret(API, 'service-account.pub'), DENIED],
    ['service-account-signing-key-file', secret(API, 'service-account.key'), DENIED],
    ['service-cluster-ip-range', services],
    ['tls-cert-file', secret(API, 'apiserver.crt'), DENIED],
    ['tls-cipher-suites', OLD_CIPHERS.join(), { until: 11, merge: 'additive' }],
    ['tls-cipher-suites', CIPHERS.join(), { since: 12, until: 13, merge: 'additive' }],
    ['tls-min-version', 'VersionTLS12', { until: 13 }],
    ['tls-min-version', 'VersionTLS13', { since: 14, merge: 'denied' }],
    ['tls-private-key-file', secret(API, 'apiserver.key'), DENIED],
  ],
  [MANAGER]: [
    ['allocate-node-cidrs', 'true'],
    ['authentication-kubeconfig', secret(MANAGER, 'kubeconfig'), DENIED],
    ['authorization-kubeconfig', secret(MANAGER, 'kubeconfig'), DENIED],
    ['bind-address', '127.0.0.1'],
    ['cluster-cidr', (cluster) => podSubnets(cluster).join()],
    ['cluster-signing-cert-file', secret(MANAGER, 'ca.crt'), DENIED],
    ['cluster-signing-key-file', secret(MANAGER, 'ca.key'), DENIED],
    ['configure-cloud-routes', 'false'],
    ['controllers', '*,tokencleaner', { until: 13, merge: 'additive' }],
    ['controllers', '*', { since: 14, merge: 'additive' }],
    ['kubeconfig', secret(MANAGER, 'kubeconfig')],
    ['leader-elect', 'true'],
    ['node-cidr-mask-size-ipv4', maskOf(4, '24'), { since: 14 }],
    ['node-cidr-mask-size-ipv6', maskOf(6, '64'), { since: 14 }],
    ['profiling', 'false'],
    ['root-ca-file', secret(MANAGER, 'ca.crt'), DENIED],
    ['service-account-private-key-file', secret(MANAGER, 'service-account.key'), DENIED],
    ['service-cluster-ip-range', services, { merge: 'additive' }],
    ['terminated-pod-gc-threshold', '100', { since: 14 }],
    ['tls-min-version', 'VersionTLS13'],
    ['use-service-account-credentials', 'true'],
  ],
  [SCHEDULER]: [
    ['authentication-kubeconfig', secret(SCHEDULER, 'kubeconfig'), DENIED],
    ['authentication-tolerate-lookup-failure', 'false'],
    ['authorization-kubeconfig', secret(SCHEDULER, 'kubeconfig'), DENIED],
    ['bind-address', '127.0.0.1'],
    ['config', setting(SCHEDULER, 'scheduler-config.yaml'), DENIED],
    ['kubeconfig', UNSET, DENIED],
    ['leader-elect', 'true'],
    ['profiling', 'false'],
    ['tls-min-version', 'VersionTLS13'],
  ],
};

const rowsOf = (name: StaticPod, talosMinor: number): Row[] =>
  TABLE[name].filter(
    ([, , { since = 0, until = Infinity } = {}]) => since <= talosMinor && talosMinor <= until,
  );

/** The flags that Talos does not accept in a component's `extraArgs`. */
export const deniedFlags = (name: StaticPod, talosMinor: number): string[] =>
  rowsOf(name, talosMinor).flatMap(([flag, , terms]) => (terms?.merge === 'denied' ? flag : []));

/** Talos's flags for a component, with `extra` merged into them. */
export function talosFlags(
  name: StaticPod,
  { cluster, keys }: NodeConfig,
  talosMinor: number,
  extra: Readonly<Record<string, readonly string[]>> = extraArgs(cluster, name),
): Flags {
  const flags: Record<string, string | readonly string[]> = { ...extra };
  for (const [flag, value, terms] of rowsOf(name, talosMinor)) {
    const own = typeof value === 'string' ? value : value(cluster, keys);
    if (own === undefined) {
      continue;
    }
    const items = [own, ...(extra[flag] ?? [])].flatMap((list) => list.split(',')).map((item) => item.trim());
    flags[flag] =
      terms?.merge === 'additive' ? [...new Set(items.filter(Boolean))].join() : (extra[flag] ?? own);
  }
  return flags;
}

/** Talos accepts such a config, and then does not run the component with it. */
export function refuseDeniedFlags(name: StaticPod, { cluster }: NodeConfig, talosMinor: number): void {
  const denied = deniedFlags(name, talosMinor).find((flag) => flag in extraArgs(cluster, name));
  if (denied !== undefined) {
    throw new Error(`extra arg "${denied}" is not allowed`);
  }
}
