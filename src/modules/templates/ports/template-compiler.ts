import type { ConfigFeatures } from '../../../domain/templates/config-features';
import type { AccessRole } from '../../../domain/access/roles';
import type { BackupSpec } from '../../../domain/clusters/backup-interval';
import type { ClusterSpec } from '../../../domain/clusters/cluster-spec';
import type { RunningVersions } from '../../../domain/versions/running-versions';
import type { MaintenanceRecord } from '../../../domain/maintenance/maintenance-record';
import type { VersionPair, ReleaseInForce, VersionSpan } from '../../../domain/versions/version-verdict';
import type { Condition } from '../../../domain/shared/condition';
import { DomainError, type Violation, type CheckVerdict } from '../../../domain/shared/errors';
import type { WriterKind } from '../../../domain/templates/writers/writer';
import type { TargetNetwork } from '../../../domain/network/configured-networks';
import type { ConfigGroup } from '../../../domain/preview/preview-configs';
import type { ClassVolumes } from '../../../domain/storage/check-volumes';
import type { ManifestChange } from '../../../domain/preview/manifest-consequences';
import type { Place } from '../../../domain/yaml/yaml-tree';

export interface TemplateSource {
  readonly template: string;
  /** The template's file name, as error messages show it. */
  readonly fileName: string;
  /** The patch and manifest files sent with the template, by relative path. The server never opens a file itself. */
  readonly files: Readonly<Record<string, string>>;
  /** How many folders the template is below its repository's root. */
  readonly depth?: number | undefined;
  /** The user asked for the template's size explicitly; see `chooseSize`. */
  readonly isResize?: boolean;
  /** The user asked for its pools' sizes explicitly, which is consent to remove workers without data. */
  readonly isScaling?: boolean;
  /** The cluster that the server wrote the template for, or null for a new one. The sync fails if that has changed. */
  readonly basis?: { readonly id: string; readonly generation: number } | null;
  /** The workers that a scale-down removes before any other, by name. */
  readonly removeFirst?: readonly string[] | undefined;
  /** The exact versions of the spec that the template was printed from. */
  readonly versions?: VersionPair;
  /** The caller may not read the stored template: see reduced-preview.ts. */
  readonly isReduced?: boolean;
  /** Only the right `preview` admits the caller, who must learn nothing of the backups and machines that it names. */
  readonly isOutsideRole?: boolean;
}

export interface CompiledTemplate {
  readonly source: TemplateSource;
  readonly spec: ClusterSpec;
  /** The versions as the template names them. The spec has the releases that they resolve to. */
  readonly written: VersionPair;
  /** A hash of the cluster spec that the template compiles to, apart from those releases. */
  readonly digest: string;
  /** Errors in the template. If there are any, the spec is incomplete and serves only to find further errors. */
  readonly errors: readonly Violation[];
  /** Problems that do not make the template invalid, such as deprecated fields. */
  readonly warnings: readonly Violation[];
  /** Finds the line and column of a template path such as `ControlPlane.managed`, or of its closest parent. */
  readonly locate: (path: string) => Place | undefined;
}

export const templateInvalid = (violations: readonly Violation[]): DomainError =>
  new DomainError('invalid', 'TEMPLATE_INVALID', 'the template was refused; nothing was changed', {
    violations,
  });

export interface StoredCluster {
  readonly spec: ClusterSpec;
  readonly createdWithTalos: string;
  readonly konnectivityDefault: boolean;
  readonly goodFeatures?: ConfigFeatures | null | undefined;
  readonly bootstrappedAt: Date | null;
  /** The revision of the config fixes that its machines have. */
  readonly configRevision?: number;
}

export interface ReviewedCluster extends StoredCluster {
  readonly hiddenNodes: boolean;
  readonly configRevision: number;
  readonly goodConfigRevision: number;
  readonly conditions: readonly Condition[];
}

export interface VersionedCluster {
  readonly spec: VersionPair & BackupSpec;
  readonly maintenance: MaintenanceRecord;
  readonly runningVersions: RunningVersions | null;
  /** Since its conversion, a template cannot turn its konnectivity off. */
  readonly convertedAt?: Date | null;
}

export interface TemplateReview extends ManifestChange {
  readonly networks: readonly TargetNetwork[];
  readonly volumes: readonly ClassVolumes[];
  /** The cluster exists, and has these subnets already. */
  readonly keepsSubnets: boolean;
  /** Errors in the template's manifests, health checks and disk selectors. */
  readonly contents: readonly Violation[];
  /** Errors in the template's images: kernel arguments that would be lost, and etcd downgrades. */
  readonly images: readonly Violation[];
  /** Errors in the merged machine configs. */
  readonly configs: readonly Violation[];
  readonly warnings: readonly Violation[];
  readonly groups: readonly ConfigGroup[];
  /** Only for a preview: the template changes nothing but the formatting of patches and manifests. */
  readonly isFormatOnly: boolean;
}

/** The risks of a template change that the caller explicitly accepts. */
export interface ChangeTerms {
  /** Allows upgrading a one-machine control plane that has no verified backup. */
  readonly allowUnprotected: boolean;
  /** The caller's role. Without it, a sync that would be an export is refused. */
  readonly role?: AccessRole;
  /** The kind of client, if it names itself. */
  readonly writer?: WriterKind | undefined;
  /** Refuses a sync that reverts another writer's changes. */
  readonly noRevert?: boolean;
}

export interface SpecChangeRequest {
  readonly before: ClusterSpec;
  readonly after: CompiledTemplate;
  readonly createdWithTalos: string;
  /** The Talos versions that the machines run, which differ during an upgrade. */
  readonly observedTalos: readonly string[];
  readonly inForce: ReleaseInForce | undefined;
  readonly kubernetesSpan: VersionSpan | undefined;
  readonly talosReturns: MaintenanceRecord['talosReturns'];
}

/** Compiles templates and checks them against the version rules. */
export abstract class TemplateCompiler {
  /** Compiles a template. Throws TEMPLATE_INVALID with all of its errors. */
  abstract compile(tenantId: string, source: TemplateSource): Promise<CompiledTemplate>;
  /** Like `compile`, but returns the errors if enough of the template is readable for further checks. */
  abstract draft(tenantId: string, source: TemplateSource): Promise<CompiledTemplate>;
  /** Resolves the template's versions and backup interval again, for the cluster as it is now. */
  abstract resolve(
    tenantId: string,
    compiled: CompiledTemplate,
    cluster: VersionedCluster | undefined,
  ): Promise<CompiledTemplate>;
  /** Checks a new cluster against the tenant's current version policy. */
  abstract checkCreate(tenantId: string, compiled: CompiledTemplate): Promise<CheckVerdict>;
  abstract checkChange(tenantId: string, change: SpecChangeRequest): Promise<CheckVerdict>;
  /** Renders and checks a template's machine configs. It can take seconds, so call it outside a transaction. */
  abstract review(
    tenantId: string,
    compiled: CompiledTemplate,
    stored: ReviewedCluster | undefined,
    withDiffs: boolean,
  ): Promise<TemplateReview>;
}
