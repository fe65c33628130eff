/** The files that Talos writes for the kubelet and the control plane, at its paths and with its owners. */
import { chownSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import path from 'node:path';
import { NOBODY } from '../../../src/domain/konnectivity/konnectivity';
import type { NodeConfig } from '../../../src/simulator/config/node-config';
import { extraArgs, toArguments } from '../../../src/simulator/control-plane/extra-args';
import {
  keyPairOf,
  renderComponent,
  trustedCas,
} from '../../../src/simulator/control-plane/render-component';
import { issueClientCertificate } from '../../../src/simulator/pki/kubernetes-certificates';

export const CONTROL_PLANE = 'node-role.kubernetes.io/control-plane';
export const KUBE_PRISM = { host: '127.0.0.1', port: 7445 } as const;

export const hostAddress = (): string => networkInterfaces()['eth0']?.[0]?.address ?? '';

/** Returns the path. */
export function writeFile(file: string, content: string | object, mode = 0o644): string {
  const draft = path.join(path.dirname(file), '.draft');
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(draft, typeof content === 'string' ? content : JSON.stringify(content), { mode });
  renameSync(draft, file);
  return file;
}

function writeSecret(name: string, content: string): string {
  const file = writeFile(`/system/secrets/kubernetes/${name}`, content, 0o400);
  chownSync(file, NOBODY, NOBODY);
  return file;
}

export function kubeconfig(config: NodeConfig, user: object): object {
  const name = 'default';
  const cluster = {
    server: `https://${KUBE_PRISM.host}:${KUBE_PRISM.port}`,
    'certificate-authority-data': btoa(trustedCas(config)),
  };
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster }],
    users: [{ name, user }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  };
}

/** There is one instance of each controller, and it must survive a starved API server. */
export const CONTROLLER_FLAGS = { 'leader-elect': 'false' };

/** On a host of its own, the API server may dial nodes and gets all flags of its config. */
export const renderUnconfined: typeof renderComponent = async (name, config, placement) => {
  const args = await renderComponent(name, config, placement);
  if (name !== 'kube-apiserver') {
    return [...args, ...toArguments(CONTROLLER_FLAGS)];
  }
  const ca = keyPairOf(config.cluster.ca);
  const kubelet = await issueClientCertificate(ca, 'apiserver-kubelet-client', 'system:masters');
  writeSecret(`${name}/service-account.pub`, readFileSync(`${placement.dir}/service-account.pub`, 'utf8'));
  for (const part of ['crt', 'key']) {
    writeSecret(`${name}/apiserver.${part}`, readFileSync(`${placement.dir}/serving.${part}`, 'utf8'));
  }
  const flags = {
    'advertise-address': hostAddress(),
    'endpoint-reconciler-type': 'lease',
    'egress-selector-config-file': [],
    'kubelet-client-certificate': writeSecret(`${name}/apiserver-kubelet-client.crt`, kubelet.certPem),
    'kubelet-client-key': writeSecret(`${name}/apiserver-kubelet-client.key`, kubelet.keyPem),
    ...extraArgs(config.cluster, name),
  };
  return [...args.filter((arg) => !(arg.slice(2, arg.indexOf('=')) in flags)), ...toArguments(flags)];
};

/** The feature gate and the settings after it let a kubelet run in a user namespace. */
export const kubeletConfig = (config: NodeConfig): object => ({
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  staticPodPath: '/etc/kubernetes/manifests',
  syncFrequency: '10s',
  clusterDNS: ['10.96.0.10'],
  clusterDomain: 'cluster.local',
  authentication: {
    x509: { clientCAFile: writeFile('/etc/kubernetes/ca.crt', trustedCas(config)) },
    webhook: { enabled: !config.skipNodeRegistration },
  },
  ...(config.skipNodeRegistration && { address: '127.0.0.1', authorization: { mode: 'AlwaysAllow' } }),
  ...(config.role === 'controlplane' && {
    registerWithTaints: [{ key: CONTROL_PLANE, effect: 'NoSchedule' }],
  }),
  ...(config.machine as { kubelet?: { extraConfig?: object } }).kubelet?.extraConfig,
  featureGates: { KubeletInUserNamespace: true },
  cgroupsPerQOS: false,
  enforceNodeAllocatable: [],
  failSwapOn: false,
  localStorageCapacityIsolation: false,
  makeIPTablesUtilChains: false,
  imageGCHighThresholdPercent: 100,
  volumePluginDir: '/var/lib/volume-plugins',
});
