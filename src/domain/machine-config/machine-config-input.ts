/** The complete input of `renderMachineConfig`. */
import type { ComponentVersions } from '../kubernetes/components';
import type { SecretsBundle } from './secrets/secrets-bundle';

export interface WeightedPatch {
  readonly name: string;
  /** Applied low to high; later wins: 100.. cluster, 200.. set, 400 machine, 600 provider, 900 managed. */
  readonly weight: number;
  readonly origin: 'tenant' | 'provider' | 'managed';
  /** YAML, possibly several documents. */
  readonly content: string;
}

/** The input of the base config, before patches. */
export interface MachineConfigBase {
  readonly clusterName: string;
  readonly role: 'control-plane' | 'worker';
  readonly hostname: string;
  /** https URL that kubelets and clients use. */
  readonly endpoint: string;
  /** The version that the machine runs or installs, without the `v` prefix. */
  readonly talosVersion: string;
  /** The Talos version at cluster creation. It fixes the config layout, which every later Talos can read. */
  readonly contractVersion: string;
  /** Without the `v` prefix. */
  readonly kubernetesVersion: string;
  /** Per-component versions during an upgrade. */
  readonly kubernetesComponents?: ComponentVersions;
  readonly installDisk: string;
  /** Image Factory schematic. */
  readonly schematicId: string;
  /** host[:port] of the Image Factory, unless it is the public one. */
  readonly imageFactory?: string;
  /** Extra names of the Talos and the Kubernetes API certificates. */
  readonly certSANs: readonly string[];
  /** https://host[:port]/ without path, or undefined for Talos's public default. */
  readonly discoveryEndpoint?: string;
  readonly skipNodeRegistration: boolean;
  readonly secrets: SecretsBundle;
}

export interface MachineConfigInput extends MachineConfigBase {
  /** Replaces `endpoint` on machines that run KubePrism. It needs no SNI. */
  readonly kubePrismEndpoint?: string;
  /** The service-account issuer, where it differs from `endpoint`. */
  readonly issuer?: string;
  /** The machine already runs with `hostname`, so `auto: off` alone does not rename it. */
  readonly keepsHostname?: boolean;
  readonly patches: readonly WeightedPatch[];
}
