import { ConfigRefused, parseConfig } from './parse-config';
import {
  asText,
  decodePem,
  PUBLIC_DISCOVERY,
  roleOf,
  versionOfImage,
  type ComponentVersions,
  type NodeConfig,
  type Scalar,
  type ParsedConfig,
  type V1Alpha1,
} from './node-config';
import { readKeys, validateKeys } from './control-plane-keys';
import { validateCluster } from './validate-cluster';
import { validateDocuments } from './validate-documents';
import { validateImages } from './validate-images';
import { validateMachine } from './validate-machine';

export interface Verdict {
  readonly config: NodeConfig;
  readonly warnings: string[];
}

/** Throws ConfigRefused with every problem that was found. */
export function checkConfig(text: string, talosMinor: number): Verdict {
  const parsed = parseConfig(text, talosMinor);
  const { v1alpha1 } = parsed;
  if (v1alpha1 === undefined) {
    throw new ConfigRefused('the machine configuration must contain the v1alpha1 document');
  }
  const errors: string[] = [];
  const warnings: string[] = [];
  if (v1alpha1.version !== 'v1alpha1') {
    errors.push('version: unknown version of the configuration');
  }
  if (v1alpha1.persist === false) {
    errors.push('setting persist to false is no longer supported');
  }
  if (!v1alpha1.machine) {
    errors.push('machine instructions are required');
  }
  if (!v1alpha1.cluster) {
    errors.push('cluster instructions are required');
  }
  if (errors.length === 0) {
    validateMachine(v1alpha1, parsed.documents, talosMinor, errors, warnings);
    validateCluster(v1alpha1, errors, warnings);
    validateDocuments(parsed, errors);
    errors.push(...validateKeys(parsed, roleOf(v1alpha1.machine?.type) === 'controlplane'));
    validateImages(v1alpha1, talosMinor, errors);
  }
  if (errors.length > 0) {
    throw refuse(errors);
  }
  return { config: readNodeConfig(text, v1alpha1, parsed), warnings };
}

function refuse(errors: readonly string[]): ConfigRefused {
  const count = errors.length === 1 ? '1 error occurred' : `${errors.length} errors occurred`;
  return new ConfigRefused(
    `configuration validation failed: ${count}:\n${errors.map((e) => `\t* ${e}`).join('\n')}\n`,
  );
}

function readNodeConfig(text: string, { machine, cluster }: V1Alpha1, parsed: ParsedConfig): NodeConfig {
  const role = roleOf(machine?.type) ?? 'worker';
  const hostname = readHostname(machine, parsed);
  const discovery = cluster?.discovery;
  const serviceOn = discovery?.enabled === true && discovery.registries?.service?.disabled !== true;
  return {
    text,
    machine: machine ?? {},
    cluster: cluster ?? {},
    documents: parsed.documents,
    role,
    token: machine?.token ?? '',
    osCa: {
      crt: decodePem(machine?.ca?.crt),
      ...(machine?.ca?.key ? { key: decodePem(machine.ca.key) } : {}),
    },
    acceptedCas: (machine?.acceptedCAs ?? []).map((ca) => decodePem(ca.crt)),
    acceptedKubernetesCas: (cluster?.acceptedCAs ?? []).map((ca) => decodePem(ca.crt)),
    certSans: machine?.certSANs ?? [],
    ...(hostname === undefined ? {} : { hostname }),
    clusterId: cluster?.id ?? '',
    clusterSecret: cluster?.secret ?? '',
    clusterName: cluster?.clusterName ?? '',
    endpoint: new URL(cluster?.controlPlane?.endpoint ?? ''),
    ...(serviceOn ? { discoveryEndpoint: discovery.registries?.service?.endpoint || PUBLIC_DISCOVERY } : {}),
    ...(role === 'controlplane'
      ? { kubernetesCa: { crt: decodePem(cluster?.ca?.crt), key: decodePem(cluster?.ca?.key) } }
      : {}),
    keys: readKeys(parsed),
    components: readComponents(machine, cluster),
    kubeletImage: machine?.kubelet?.image ?? '',
    apiServerSans: cluster?.apiServer?.certSANs ?? [],
    skipNodeRegistration: machine?.kubelet?.skipNodeRegistration === true,
    allowScheduling:
      cluster?.allowSchedulingOnControlPlanes === true || cluster?.allowSchedulingOnMasters === true,
    files: machine?.files ?? [],
    nodeLabels: texts(machine?.nodeLabels),
    nodeTaints: texts(machine?.nodeTaints),
    ...(machine?.install?.image === undefined ? {} : { installImage: machine.install.image }),
  };
}

/** Omitted versions default to the kubelet's here; Talos has its own defaults. */
function readComponents(machine: V1Alpha1['machine'], cluster: V1Alpha1['cluster']): ComponentVersions {
  const kubelet = versionOfImage(machine?.kubelet?.image) ?? '0.0.0';
  return {
    'kube-apiserver': versionOfImage(cluster?.apiServer?.image) ?? kubelet,
    'kube-controller-manager': versionOfImage(cluster?.controllerManager?.image) ?? kubelet,
    'kube-scheduler': versionOfImage(cluster?.scheduler?.image) ?? kubelet,
    'kube-proxy': versionOfImage(cluster?.proxy?.image) ?? kubelet,
    kubelet,
  };
}

function readHostname(machine: V1Alpha1['machine'], parsed: ParsedConfig): string | undefined {
  const document = parsed.documents.find((d) => d.kind === 'HostnameConfig');
  const value = document?.content.hostname ?? machine?.network?.hostname;
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function texts(values: Readonly<Record<string, Scalar>> = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(values).map(([key, value]) => [key, asText(value)]));
}
