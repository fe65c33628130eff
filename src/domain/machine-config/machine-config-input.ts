/** The complete input of `renderMachineConfig`. */
import type { ComponentVersions } from '../kubernetes/components';
import type { SecretsBundle } from './secrets/secrets-bundle';

export interface WeightedPatch {
  readonly name: string;
  /** Higher weights win. Bands: cluster 100, set 200, machine 400, provider 600, platform 900. */
  readonly weight: number;
  readonly origin: 'tenant' | 'provider' | 'managed';
  /** The patch as YAML, possibly several documents. */
  readonly content: string;
}

export interface MachineConfigBase {
  readonly clusterName: string;
  readonly role: 'control-plane' | 'worker';
  readonly hostname: string;
  /** The Kubernetes API URL for kubelets and clients. */
  readonly endpoint: string;
  /** The version that the machine runs or installs, without the `v` prefix. */
  readonly talosVersion: string;
  /** The Talos version at cluster creation. It fixes the config layout, which every later Talos can read. */
  readonly contractVersion: string;
  readonly kubernetesVersion: string;
  /** Per-component versions during an upgrade. */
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
  /** An API endpoint that needs no SNI, used instead of `endpoint` by machines with KubePrism. */
  readonly kubePrismEndpoint?: string;
  /** The service-account issuer, where it differs from `endpoint`. */
  readonly issuer?: string;
  /** The machine already runs with `hostname`, so `auto: off` alone does not rename it. */
  readonly keepsHostname?: boolean;
  readonly patches: readonly WeightedPatch[];
}
