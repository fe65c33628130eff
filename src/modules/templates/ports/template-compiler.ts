import type { ClusterSpec } from '../../../domain/cluster/cluster-spec';
import type { VersionSpan } from '../../../domain/kubernetes/components';
import type { Violation } from '../../../domain/shared/errors';

export interface TemplateSource {
  readonly template: string;
  /** The file name shown in violations. */
  readonly fileName: string;
  /** Files beside the template, by their relative path. The server opens none itself. */
  readonly files: Readonly<Record<string, string>>;
}

export interface Place {
  readonly file: string;
  /** 1-based. */
  readonly line: number;
  /** 1-based. */
  readonly column: number;
}

export interface CompiledTemplate {
  readonly spec: ClusterSpec;
  /** Non-fatal problems, such as deprecated fields. */
  readonly warnings: readonly Violation[];
  /** The position of a path such as `ControlPlane.managed`, or of its closest parent in the text. */
  readonly locate: (path: string) => Place | undefined;
}

export interface TemplateVerdict {
  readonly violations: readonly Violation[];
  readonly warnings: readonly Violation[];
}

/** Risks that the caller explicitly accepts. */
export interface ChangeTerms {
  /** Never honored for a managed cluster. */
  readonly allowDowngrade: boolean;
  /** Upgrade a control plane of one machine although there is no verified backup. */
  readonly allowUnprotected: boolean;
}

export interface SpecChangeRequest extends Pick<ChangeTerms, 'allowDowngrade'> {
  readonly before: ClusterSpec;
  readonly after: CompiledTemplate;
  readonly createdWithTalos: string;
  /** The Talos versions that the machines run, which differ during an upgrade. */
  readonly observedTalos: readonly string[];
  readonly kubernetesSpan: VersionSpan | undefined;
}

/** The port to the template and version rules. */
export abstract class TemplateCompiler {
  /** Throws TEMPLATE_INVALID with every fault of the text. */
  abstract compile(source: TemplateSource): CompiledTemplate;
  /** Checks a new cluster against the tenant's current version policy. */
  abstract checkCreate(tenantId: string, compiled: CompiledTemplate): Promise<TemplateVerdict>;
  abstract checkChange(tenantId: string, change: SpecChangeRequest): Promise<TemplateVerdict>;
  /**
   * Validates the configs that the template would render. `contractVersion` is the Talos version at cluster creation,
   * or undefined for a new cluster.
   */
  abstract judgeResults(
    compiled: CompiledTemplate,
    contractVersion: string | undefined,
  ): readonly Violation[];
}
