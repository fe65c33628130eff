/** Everything that is needed to render one machine's config. */
import type { Taint } from '../kubernetes/labels-and-taints';
import type { ComponentVersions } from '../kubernetes/components';
import type { Tuning } from './component-tuning';
import type { InstallerVariant } from './render/installer-image';
import type { SecretsBundle } from './secrets/secrets-bundle';

export const MANAGED_PATCH_WEIGHT = 900;

export interface WeightedPatch {
  readonly name: string;
  /**
   * A patch with a higher weight is applied later. Weights: cluster 100, set 200, machine 400, provider 600, platform
   * 900.
   */
  readonly weight: number;
  readonly origin: 'tenant' | 'provider' | 'managed';
  /** The patch as YAML, possibly several documents. */
  readonly content: string;
}

export interface MachineConfigBase extends InstallerVariant {
  readonly clusterName: string;
  readonly role: 'control-plane' | 'worker';
  readonly hostname: string;
  /** The Kubernetes API URL for kubelets and clients. */
  readonly endpoint: string;
  /** The Talos version that the machine runs or installs, without the `v` prefix. */
  readonly talosVersion: string;
  /** A node mask flag is renamed for Talos 1.14, also on a machine that awaits it. Configs of 0.5.0 and earlier kept its name. */
  readonly renamesNodeMask?: true;
  /** The Talos version at cluster creation. It fixes the config layout, which every later Talos can read. */
  readonly contractVersion: string;
  readonly kubernetesVersion: string;
  /** The version of each Kubernetes component, while an upgrade makes them differ. */
  readonly kubernetesComponents?: ComponentVersions;
  readonly installDisk: string;
  readonly schematicId: string;
  /** The Image Factory's host[:port]; absent for the public one. */
  readonly imageFactory?: string;
  /** Extra SANs for the Talos and Kubernetes API certificates. */
  readonly certSANs: readonly string[];
  /** The discovery service URL; undefined for Talos's public default. */
  readonly discoveryEndpoint?: string;
  readonly skipNodeRegistration: boolean;
  readonly secrets: SecretsBundle;
}

export interface MachineConfigInput extends MachineConfigBase {
  /** A Kubernetes API URL that needs no SNI. Machines with KubePrism use it, because KubePrism sends no SNI. */
  readonly kubePrismEndpoint?: string;
  /** The issuer of service-account tokens, if it differs from the Kubernetes API URL. */
  readonly issuer?: string;
  /** The issuer of new service-account tokens, with workload identity. */
  readonly publicIssuer?: string;
  /** The machine already runs with its assigned hostname, so a patch that only sets `auto: off` does not rename it. */
  readonly keepsHostname?: boolean;
  /** Kernel arguments that the installed system needs to reach SideroLink. */
  readonly linkArgs?: readonly string[];
  /** The MTU of the machine's link, if KubeSpan must fit into it. */
  readonly linkMtu?: number | undefined;
  /** The pool's taints, which a Node must have from its registration. Quorate changes them on running Nodes itself. */
  readonly registerWithTaints?: readonly Taint[];
  /** The operator's mirror URLs by registry, for a worker that the platform supplies. */
  readonly registryMirrors?: Readonly<Record<string, string>> | undefined;
  /**
   * Traffic to a KubeSpan peer that is down leaves the tunnel, so a rebooted etcd member returns without discovery. Only
   * for hidden control-plane machines: they run no pods, whose traffic would then be unencrypted.
   */
  readonly allowDownPeerBypass?: true;
  /** A patch may tell the kubelet to request its serving certificate, which this machine cannot do. */
  readonly keepsOwnKubeletCertificate?: true;
  /** A rotation replaces the aggregator CA or the signing key too, and this control-plane machine's Talos can accept two. */
  readonly acceptsBothKeys?: true;
  /** Set for a control-plane machine. */
  readonly tuning?: Tuning | undefined;
  readonly patches: readonly WeightedPatch[];
}
