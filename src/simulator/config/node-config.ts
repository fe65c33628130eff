/** The parts of a validated config that a simulated machine uses. */

export const STATIC_PODS = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
export type StaticPod = (typeof STATIC_PODS)[number];

/** The x.y.z version of each Kubernetes component in the config. */
export type ComponentVersions = Readonly<Record<StaticPod | 'kube-proxy' | 'kubelet', string>>;

export interface MachineFile {
  readonly path?: string;
  readonly content?: string;
}

/** As PEM. The accepted ones are those beside the one that signs. All are empty on a worker. */
export interface ControlPlaneKeys {
  readonly aggregatorCa: { readonly certPem: string; readonly keyPem: string };
  readonly acceptedAggregatorCas: readonly string[];
  readonly signingKey: string;
  readonly acceptedKeys: readonly string[];
  /** The issuer and the audience of service-account tokens, unless flags set them. */
  readonly issuer: string;
}

export interface NodeConfig {
  /** The config exactly as submitted. */
  readonly text: string;
  readonly role: 'controlplane' | 'worker';
  readonly token: string;
  readonly osCa: { readonly crt: string; readonly key?: string };
  readonly acceptedCas: readonly string[];
  readonly certSans: readonly string[];
  /** If absent, it is derived from the node's identity. */
  readonly hostname?: string;
  readonly clusterId: string;
  readonly clusterSecret: string;
  readonly clusterName: string;
  readonly endpoint: URL;
  /** The discovery service URL; absent if discovery is off. */
  readonly discoveryEndpoint?: string;
  readonly kubernetesCa?: { readonly crt: string; readonly key: string };
  readonly acceptedKubernetesCas: readonly string[];
  readonly keys: ControlPlaneKeys;
  readonly components: ComponentVersions;
  readonly kubeletImage: string;
  readonly apiServerSans: readonly string[];
  readonly skipNodeRegistration: boolean;
  readonly files: readonly MachineFile[];
  readonly allowScheduling: boolean;
  readonly nodeLabels: Readonly<Record<string, string>>;
  readonly nodeTaints: Readonly<Record<string, string>>;
  readonly installImage?: string;
  /** The parsed config, for settings that are passed on unchanged. */
  readonly machine: NonNullable<V1Alpha1['machine']>;
  readonly cluster: ClusterSection;
  readonly documents: readonly ConfigDocument[];
}

export type ClusterSection = NonNullable<V1Alpha1['cluster']>;

export interface ComponentSection {
  readonly image?: string;
  readonly extraArgs?: Readonly<Record<string, Scalar | Scalar[]>>;
  readonly env?: Readonly<Record<string, Scalar>>;
}

export const PUBLIC_DISCOVERY = 'https://discovery.talos.dev/';

/** Go decodes any scalar as a string, and null as an empty one. */
export type Scalar = string | number | boolean | null;

/** The v1alpha1 fields that the simulator reads; the rest are only validated. */
export interface V1Alpha1 {
  readonly version?: string;
  readonly persist?: boolean;
  readonly machine?: {
    readonly type?: string;
    readonly token?: string;
    readonly ca?: { readonly crt?: string; readonly key?: string };
    readonly acceptedCAs?: readonly { readonly crt?: string }[];
    readonly certSANs?: readonly string[];
    readonly kubelet?: {
      readonly image?: string;
      readonly skipNodeRegistration?: boolean;
      readonly nodeIP?: { readonly validSubnets?: readonly string[] };
    };
    readonly network?: {
      readonly hostname?: string;
      readonly kubespan?: { readonly enabled?: boolean; readonly mtu?: number };
      readonly interfaces?: readonly InterfaceConfig[];
      readonly nameservers?: readonly Scalar[];
    };
    readonly install?: {
      readonly disk?: string;
      readonly diskSelector?: Record<string, unknown>;
      readonly image?: string;
      readonly extraKernelArgs?: readonly string[];
      readonly extensions?: readonly unknown[];
      readonly grubUseUKICmdline?: boolean;
    };
    readonly systemDiskEncryption?: Record<
      string,
      { readonly keys?: readonly { readonly kms?: { readonly endpoint?: string } }[] } | null
    >;
    readonly time?: { readonly servers?: readonly string[]; readonly disabled?: boolean };
    readonly registries?: {
      readonly mirrors?: Record<string, { readonly endpoints?: readonly string[] } | null>;
    };
    readonly features?: {
      readonly stableHostname?: boolean;
      readonly hostDNS?: { readonly enabled?: boolean; readonly forwardKubeDNSToHost?: boolean };
      readonly kubernetesTalosAPIAccess?: {
        readonly enabled?: boolean;
        readonly allowedRoles?: readonly string[];
      };
    };
    readonly files?: readonly MachineFile[];
    readonly nodeLabels?: Record<string, Scalar>;
    readonly nodeAnnotations?: Record<string, Scalar>;
    readonly nodeTaints?: Record<string, Scalar>;
  };
  readonly cluster?: {
    readonly id?: string;
    readonly secret?: string;
    readonly clusterName?: string;
    readonly controlPlane?: { readonly endpoint?: string };
    readonly network?: {
      readonly dnsDomain?: string;
      readonly cni?: { readonly name?: string; readonly urls?: readonly string[] };
      readonly podSubnets?: readonly string[];
      readonly serviceSubnets?: readonly string[];
    };
    readonly token?: string;
    readonly ca?: { readonly crt?: string; readonly key?: string };
    readonly acceptedCAs?: readonly { readonly crt?: string }[];
    readonly aggregatorCA?: { readonly crt?: string; readonly key?: string };
    readonly serviceAccount?: { readonly key?: string };
    readonly secretboxEncryptionSecret?: string;
    readonly aescbcEncryptionSecret?: string;
    readonly apiServer?: ComponentSection & {
      readonly certSANs?: readonly string[];
      readonly authorizationConfig?: readonly unknown[];
      readonly admissionControl?: readonly { readonly name?: string; readonly configuration?: unknown }[];
      readonly auditPolicy?: object;
    };
    readonly controllerManager?: ComponentSection;
    readonly scheduler?: ComponentSection & { readonly config?: Readonly<Record<string, unknown>> };
    readonly proxy?: { readonly image?: string; readonly disabled?: boolean };
    readonly coreDNS?: { readonly disabled?: boolean };
    readonly etcd?: ComponentSection & { readonly ca?: { readonly crt?: string; readonly key?: string } };
    readonly discovery?: {
      readonly enabled?: boolean;
      readonly registries?: {
        readonly service?: { readonly disabled?: boolean; readonly endpoint?: string };
      };
    };
    readonly inlineManifests?: readonly { readonly name?: string; readonly contents?: string }[];
    readonly allowSchedulingOnControlPlanes?: boolean;
    readonly allowSchedulingOnMasters?: boolean;
  };
}

export interface InterfaceConfig {
  readonly interface?: string;
  readonly deviceSelector?: unknown;
  readonly addresses?: readonly Scalar[];
  readonly vip?: unknown;
}

export interface ConfigDocument {
  readonly kind: string;
  readonly name: string;
  readonly content: Readonly<Record<string, unknown>>;
}

export interface ParsedConfig {
  readonly v1alpha1?: V1Alpha1;
  readonly documents: readonly ConfigDocument[];
}

export function asText(value: Scalar): string {
  return String(value ?? '');
}

/** Decodes a base64-encoded PEM certificate or key from a machine config. */
export function decodePem(value: string | undefined): string {
  return Buffer.from(value ?? '', 'base64').toString('utf8');
}

export function roleOf(type: string | undefined): 'controlplane' | 'worker' | undefined {
  if (type === 'controlplane' || type === 'init') {
    return 'controlplane';
  }
  return type === 'worker' || type === 'join' ? 'worker' : undefined;
}

/** Extracts x.y.z from `repository:vX.Y.Z[-slim][@digest]`. */
export function versionOfImage(image: string | undefined): string | undefined {
  return /:v(\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)\.\d+)?)/.exec(image ?? '')?.[1];
}
