/** The result of version checks: errors and warnings, with template locations where known. */
import type { ReleaseCatalogue } from './release';
import type { Violation, CheckVerdict } from '../shared/errors';
import type { VersionPolicy } from './version-policy';

export const TALOS_PATH = 'Cluster.talos.version';
export const KUBERNETES_PATH = 'Cluster.kubernetes.version';
export type VersionPath = typeof TALOS_PATH | typeof KUBERNETES_PATH;

/** Talos and Kubernetes versions, with or without `v`. */
export interface VersionPair {
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
}

export interface VersionChange {
  readonly from: VersionPair;
  readonly to: VersionPair;
  readonly inForce?: ReleaseInForce | undefined;
  /** A cluster never returns below the minor version that it was created with. */
  readonly createdWithTalos?: string;
}

export interface VersionContext {
  readonly catalogue: ReleaseCatalogue;
  readonly policy: VersionPolicy;
  readonly managed: boolean;
  readonly now: Date;
  /** The system extensions of any of the cluster's machines, as its template lists them. */
  readonly extensions?: readonly string[];
  /** False if users learn elsewhere that the installation's default Kubernetes is out of support. */
  readonly warnsOfDefaultKubernetes?: boolean;
  /** Finds a field's position in the template. Comes from `parseTemplate`. */
  readonly locate?: (
    path: string,
  ) => { readonly file: string; readonly line: number; readonly column: number } | undefined;
}

export class VersionFindings implements CheckVerdict {
  readonly violations: Violation[] = [];
  readonly warnings: Violation[] = [];

  constructor(private readonly context: VersionContext) {}

  refuse(path: VersionPath, code: string, reason: string, remedy: string): void {
    this.violations.push({ ...this.context.locate?.(path), path, code, reason, remedy });
  }

  warn(path: VersionPath, code: string, reason: string, remedy: string): void {
    this.warnings.push({ ...this.context.locate?.(path), path, code, reason, remedy });
  }
}

/** The oldest and the newest version of any component on any machine of a cluster. */
export interface VersionSpan {
  readonly lowest: string;
  readonly highest: string;
  /** The oldest component, such as `kubelet of demo-w-1`, if one lags. */
  readonly lagging?: string;
}

/** The target versions, without `v`. At least one is set. */
export interface AskedVersions {
  readonly talosVersion?: string;
  readonly kubernetesVersion?: string;
}

/** The newest release below the template's that machines run. Without an obstacle, the template may return to it. */
export interface ReleaseInForce {
  readonly version: string;
  readonly obstacle?: { readonly reason: string; readonly remedy: string };
}

/** The releases to advise in place of a downgrade from `version`. */
export const atLeast = (version: string, isWithdrawn: boolean): string =>
  isWithdrawn ? `a release newer than ${version}, which is withdrawn` : `${version} or newer`;
