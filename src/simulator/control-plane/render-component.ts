/** Writes the files of a control-plane component and builds its flags: those of Talos, confined to loopback. */
import { createPublicKey } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { auditWebhook } from './audit-webhook';
import { addressIn, serviceSubnets } from '../config/cluster-network';
import { decodePem, type ClusterSection, type NodeConfig, type StaticPod } from '../config/node-config';
import type { KeyPairPem } from '../pki/certificates';
import { issueClientCertificate, issueServingCertificate } from '../pki/kubernetes-certificates';
import { filterExtraArgs, toArguments, type Flags } from './extra-args';
import { oldEtcdFlags } from './old-etcd-flags';
import { flaggedChain } from './serving-chain';
import { refuseDeniedFlags, talosFlags } from './talos-flags';

export interface ComponentPlacement {
  /** The directory for the component's keys and config files. */
  readonly dir: string;
  readonly port: number;
  /** etcd for the API server; the API server for the other components. */
  readonly upstreamUrl: string;
  readonly talosMinor: number;
  readonly etcdVersion?: string | undefined;
}

interface Rendering extends ComponentPlacement {
  readonly config: NodeConfig;
  readonly file: (name: string, content: string | object) => string;
}

const API_CONFIG = 'apiserver.config.k8s.io/v1';
/** The scheduler settings that are passed on. The others name files and servers. */
const SCHEDULER_FIELDS = [
  'profiles',
  'percentageOfNodesToScore',
  'podInitialBackoffSeconds',
  'podMaxBackoffSeconds',
];

/**
 * Addresses of nodes, pods and services would be dialed in the host's network. This routes them to a socket that does
 * not exist; `kubectl logs` and `kubectl exec` show its name in their error.
 */
const NO_CLUSTER_EGRESS = {
  apiVersion: 'apiserver.k8s.io/v1beta1',
  kind: 'EgressSelectorConfiguration',
  egressSelections: [
    {
      name: 'cluster',
      connection: {
        proxyProtocol: 'HTTPConnect',
        transport: { uds: { udsName: '/simulated-nodes-run-no-containers' } },
      },
    },
  ],
};

export const keyPairOf = (ca: ClusterSection['ca']): KeyPairPem => ({
  certPem: decodePem(ca?.crt),
  keyPem: decodePem(ca?.key),
});

export const trustedCas = ({ cluster, acceptedKubernetesCas }: NodeConfig): string =>
  [decodePem(cluster.ca?.crt), ...acceptedKubernetesCas].join('\n');

export const issueOwnCertificate = (config: NodeConfig): Promise<KeyPairPem> =>
  issueServingCertificate(keyPairOf(config.cluster.ca), [
    config.endpoint.hostname,
    ...config.apiServerSans,
    ...serviceSubnets(config.cluster).map((subnet) => addressIn(subnet, 1)),
  ]);

export async function renderComponent(
  name: StaticPod,
  config: NodeConfig,
  placement: ComponentPlacement,
): Promise<string[]> {
  refuseDeniedFlags(name, config, placement.talosMinor);
  mkdirSync(placement.dir, { recursive: true, mode: 0o700 });
  const file: Rendering['file'] = (fileName, content) => {
    const target = path.join(placement.dir, fileName);
    writeFileSync(target, typeof content === 'string' ? content : JSON.stringify(content), { mode: 0o600 });
    return target;
  };
  const serving = await issueOwnCertificate(config);
  const chain = name === 'kube-apiserver' ? flaggedChain(config, serving) : undefined;
  const chainFile = chain && file('chain.pem', chain.pem);
  const render = {
    'kube-apiserver': apiServer,
    'kube-controller-manager': controllerManager,
    'kube-scheduler': scheduler,
  }[name];
  const { allowed } = filterExtraArgs(config.cluster, name);
  const ofTalos = talosFlags(name, config, placement.talosMinor, allowed);
  return toArguments({
    ...ofTalos,
    ...(name === 'kube-apiserver' && oldEtcdFlags(placement.etcdVersion, ofTalos)),
    'bind-address': '127.0.0.1',
    'secure-port': String(placement.port),
    'tls-cert-file': file('serving.crt', serving.certPem),
    'tls-private-key-file': file('serving.key', serving.keyPem),
    ...(chain && { 'tls-sni-cert-key': `${chainFile},${chainFile}:${chain.names}` }),
    ...(await render({ ...placement, config, file })),
  });
}

async function apiServer(rendering: Rendering): Promise<Flags> {
  const { config, file, dir, upstreamUrl } = rendering;
  const { cluster } = config;
  const { signingKey, acceptedKeys, aggregatorCa, acceptedAggregatorCas } = config.keys;
  const webhook = auditWebhook(config);
  const frontProxy = await issueClientCertificate(aggregatorCa, 'front-proxy-client');
  return {
    // The address must be of the first service subnet's family. Nothing listens on it or publishes it.
    'advertise-address': serviceSubnets(cluster)[0]?.includes(':') ? '::1' : '127.0.0.1',
    'endpoint-reconciler-type': 'none',
    'egress-selector-config-file': file('egress.json', NO_CLUSTER_EGRESS),
    'etcd-servers': upstreamUrl,
    // This etcd has no TLS, and no kubelet is dialed.
    ...omitted('etcd-cafile etcd-certfile etcd-keyfile kubelet-client-certificate kubelet-client-key'),
    'encryption-provider-config': file('encryption.json', encryption(cluster)),
    'client-ca-file': file('ca.crt', trustedCas(config)),
    ...authorization(rendering),
    'admission-control-config-file': file('admission.json', {
      apiVersion: API_CONFIG,
      kind: 'AdmissionConfiguration',
      // Only PodSecurity is passed on, because other plugins' settings can name files.
      plugins: (cluster.apiServer?.admissionControl ?? [])
        .filter(({ name }) => name === 'PodSecurity')
        .map(({ name, configuration }) => ({ name, configuration })),
    }),
    ...omitted('audit-policy-file audit-log-path'),
    ...(cluster.apiServer?.auditPolicy && {
      'audit-policy-file': file('audit-policy.json', cluster.apiServer.auditPolicy),
      'audit-log-path': path.join(dir, 'audit.log'),
      'audit-log-maxsize': '10',
      'audit-log-maxbackup': '1',
    }),
    ...(webhook && { 'audit-webhook-config-file': file('audit-webhook.json', webhook) }),
    'service-account-signing-key-file': file('service-account.key', signingKey),
    'service-account-key-file': file(
      'service-account.pub',
      [createPublicKey(signingKey).export({ type: 'spki', format: 'pem' }).toString(), ...acceptedKeys].join(
        '',
      ),
    ),
    'proxy-client-cert-file': file('front-proxy-client.crt', frontProxy.certPem),
    'proxy-client-key-file': file('front-proxy-client.key', frontProxy.keyPem),
    'requestheader-client-ca-file': file(
      'aggregator-ca.crt',
      [aggregatorCa.certPem, ...acceptedAggregatorCas].join(''),
    ),
  };
}

const omitted = (flags: string): Flags => Object.fromEntries(flags.split(' ').map((flag) => [flag, []]));

/** Only Node and RBAC authorize, because a webhook names a file. Kubernetes reads the config file from 1.30 on. */
function authorization({ config, file, talosMinor }: Rendering): Flags {
  const kubernetesMinor = Number(config.components['kube-apiserver'].split('.')[1]);
  if (kubernetesMinor < 30 || !('authorization-config' in talosFlags('kube-apiserver', config, talosMinor))) {
    return { 'authorization-mode': 'Node,RBAC', ...omitted('authorization-config') };
  }
  return {
    'authorization-config': file('authorization.json', {
      apiVersion: 'apiserver.config.k8s.io/v1beta1',
      kind: 'AuthorizationConfiguration',
      authorizers: ['Node', 'RBAC'].map((type) => ({ type, name: type.toLowerCase() })),
    }),
  };
}

/** The encryption key names must match Talos's, because every stored value records one. */
function encryption({
  secretboxEncryptionSecret: secretbox,
  aescbcEncryptionSecret: aescbc,
}: ClusterSection): object {
  const providers = [
    ...(secretbox ? [{ secretbox: { keys: [{ name: 'key2', secret: secretbox }] } }] : []),
    ...(aescbc ? [{ aescbc: { keys: [{ name: 'key1', secret: aescbc }] } }] : []),
    { identity: {} },
  ];
  return {
    apiVersion: API_CONFIG,
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['secrets'], providers }],
  };
}

async function controllerManager(rendering: Rendering): Promise<Flags> {
  const { config, file, dir } = rendering;
  const { cluster } = config;
  const kubeconfig = await writeKubeconfig(rendering, 'system:kube-controller-manager');
  const ca = keyPairOf(cluster.ca);
  const caFile = file('ca.crt', ca.certPem);
  return {
    kubeconfig,
    'authentication-kubeconfig': kubeconfig,
    'authorization-kubeconfig': kubeconfig,
    'cluster-signing-cert-file': caFile,
    'cluster-signing-key-file': file('ca.key', ca.keyPem),
    'root-ca-file': caFile,
    'service-account-private-key-file': file('service-account.key', config.keys.signingKey),
    'flex-volume-plugin-dir': path.join(dir, 'volume-plugins'),
  };
}

async function scheduler(rendering: Rendering): Promise<Flags> {
  const kubeconfig = await writeKubeconfig(rendering, 'system:kube-scheduler');
  const fields = Object.entries(rendering.config.cluster.scheduler?.config ?? {});
  return {
    'authentication-kubeconfig': kubeconfig,
    'authorization-kubeconfig': kubeconfig,
    config: rendering.file('scheduler.json', {
      apiVersion: 'kubescheduler.config.k8s.io/v1',
      kind: 'KubeSchedulerConfiguration',
      ...Object.fromEntries(fields.filter(([field]) => SCHEDULER_FIELDS.includes(field))),
      clientConnection: { kubeconfig },
    }),
  };
}

async function writeKubeconfig({ config, file, upstreamUrl }: Rendering, name: string): Promise<string> {
  const { certPem, keyPem } = await issueClientCertificate(keyPairOf(config.cluster.ca), name);
  const cluster = { server: upstreamUrl, 'certificate-authority': file('trusted.crt', trustedCas(config)) };
  const user = {
    'client-certificate': file('client.crt', certPem),
    'client-key': file('client.key', keyPem),
  };
  return file('kubeconfig', {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster }],
    users: [{ name, user }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  });
}
