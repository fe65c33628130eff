/**
 * The config patch that puts the autoscaler's kubeconfig and certificates on a control-plane machine. If the cluster
 * hides its control-plane Nodes, the patch also adds the autoscaler as a static pod.
 *
 * The files are declared in an ExtensionServiceConfig, although there is no such extension. Talos writes that
 * document's files at once, whereas `machine.files` would need a reboot.
 */
import { type WeightedPatch, MANAGED_PATCH_WEIGHT } from '../machine-config/machine-config-input';
import { AUTOSCALER, autoscalerPodSpec } from './autoscaler-pod';

export interface AutoscalerPlacement {
  /** The provider gateway's host:port. */
  readonly address: string;
  /** The version of the machine's API server. */
  readonly kubernetesVersion: string;
  /** Without hidden nodes, a Deployment runs the autoscaler. */
  readonly hiddenNodes: boolean;
  /** The releases of a cluster that lacks a staged fix of the autoscaler. */
  readonly earlierReleases?: readonly string[] | undefined;
  /** The autoscaler reads its CA only at start, so each phase of a CA rotation replaces the pod. */
  readonly secretsRevision: number;
  /** How often the provider gateway's CA was replaced, if ever. Each time changes the files and the pod. */
  readonly providerCaRevision?: number | undefined;
  /** How often the cluster has abandoned machines, if ever. Each time revokes the autoscaler's certificate. */
  readonly abandonments?: number | undefined;
}

/** PEM texts. An identity has a certificate and its key in one file, so that they are replaced together. */
export type AutoscalerCredentials = Readonly<Record<(typeof CREDENTIALS)[number], string>>;

const CREDENTIALS = ['kubernetesCa', 'kubernetesIdentity', 'quorateCa', 'quorateIdentity'] as const;
const NAME = 'managed-autoscaler';

/** The document as `changedFields` names it. Its certificates are issued again for every config that is sent. */
export const AUTOSCALER_DOCUMENT = `v1alpha1/ExtensionServiceConfig/${AUTOSCALER.name}`;

const pathOf = (credential: keyof AutoscalerCredentials): string =>
  `${AUTOSCALER.directory}/${credential}.pem`;
/** Patches are hashed without secrets, so the credentials are filled in when the config is sent. */
const placeholderOf = (credential: string): string => `<${credential}>`;

const KUBECONFIG = {
  apiVersion: 'v1',
  kind: 'Config',
  clusters: [
    {
      name: 'local',
      cluster: { server: 'https://localhost:6443', 'certificate-authority': pathOf('kubernetesCa') },
    },
  ],
  users: [
    {
      name: 'autoscaler',
      user: {
        'client-certificate': pathOf('kubernetesIdentity'),
        'client-key': pathOf('kubernetesIdentity'),
      },
    },
  ],
  contexts: [{ name: 'local', context: { cluster: 'local', user: 'autoscaler' } }],
  'current-context': 'local',
};

/** Written as JSON: the text is part of the config hash, and must not depend on YAML formatting. */
export function autoscalerPatch({
  address,
  kubernetesVersion,
  hiddenNodes,
  earlierReleases,
  secretsRevision,
  providerCaRevision,
  abandonments,
}: AutoscalerPlacement): WeightedPatch {
  const identity = pathOf('quorateIdentity');
  const cloudConfig = {
    address,
    cert: identity,
    key: identity,
    cacert: pathOf('quorateCa'),
    grpc_timeout: '20s',
  };
  const caRevision = providerCaRevision?.toString();
  const files = {
    apiVersion: 'v1alpha1',
    kind: 'ExtensionServiceConfig',
    name: AUTOSCALER.name,
    configFiles: [
      { mountPath: '/cloud-config', content: JSON.stringify(cloudConfig) },
      { mountPath: '/kubeconfig', content: JSON.stringify(KUBECONFIG) },
      ...CREDENTIALS.map((name) => ({ mountPath: `/${name}.pem`, content: placeholderOf(name) })),
      ...(caRevision === undefined ? [] : [{ mountPath: '/provider-ca-revision', content: caRevision }]),
      ...(abandonments === undefined ? [] : [{ mountPath: '/abandonments', content: String(abandonments) }]),
    ],
  };
  const annotations = {
    'quorate.dev/secrets-revision': String(secretsRevision),
    ...(caRevision !== undefined && { 'quorate.dev/provider-ca-revision': caRevision }),
    ...(abandonments !== undefined && { 'quorate.dev/abandonments': String(abandonments) }),
  };
  const metadata = { name: AUTOSCALER.name, namespace: AUTOSCALER.namespace, annotations };
  const spec = autoscalerPodSpec(kubernetesVersion, earlierReleases);
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec };
  const documents = hiddenNodes ? [{ machine: { pods: [pod] } }, files] : [files];
  const content = documents.map((document) => JSON.stringify(document)).join('\n---\n');
  return { name: NAME, weight: MANAGED_PATCH_WEIGHT, origin: 'managed', content };
}

export const isAutoscalerPatch = ({ origin, name }: WeightedPatch): boolean =>
  origin === 'managed' && name === NAME;

export async function withAutoscalerCredentials(
  patches: readonly WeightedPatch[],
  issue: () => Promise<AutoscalerCredentials>,
): Promise<readonly WeightedPatch[]> {
  const patch = patches.find(isAutoscalerPatch);
  if (patch === undefined) {
    return patches;
  }
  const credentials = await issue();
  const content = CREDENTIALS.reduce(
    (text, name) => text.replace(JSON.stringify(placeholderOf(name)), JSON.stringify(credentials[name])),
    patch.content,
  );
  return patches.map((one) => (one === patch ? { ...patch, content } : one));
}
