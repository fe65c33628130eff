import { Injectable } from '@nestjs/common';
import type { ClusterSpec } from '../../domain/cluster/cluster-spec';
import { DomainError } from '../../domain/shared/errors';
import { nearestPlace } from '../../domain/template/nearest-place';
import { checkClusterVersionChange } from '../../domain/version/check-version-change';
import { checkCreate } from '../../domain/version/check-versions';
import { Config } from '../../platform/config/config';
import { VersionRules } from '../releases/version-rules';
import {
  TemplateCompiler,
  type CompiledTemplate,
  type SpecChangeRequest,
  type StoredCluster,
  type TemplateReview,
  type TemplateSource,
  type TemplateVerdict,
} from './ports/template-compiler';
import { ManagedCatalogue } from './ports/managed-catalogue';
import { TemplateRunner } from './ports/template-runner';

/** Applies the template and version rules with this installation's release catalog and policies. */
@Injectable()
export class DomainTemplateCompiler extends TemplateCompiler {
  constructor(
    private readonly config: Config,
    private readonly rules: VersionRules,
    private readonly runner: TemplateRunner,
    private readonly providers: ManagedCatalogue,
  ) {
    super();
  }

  async compile(tenantId: string, source: TemplateSource): Promise<CompiledTemplate> {
    const { spec, violations, warnings, places, digest } = await this.runner.run(tenantId, 'compile', source);
    if (spec === undefined) {
      throw new DomainError('invalid', 'TEMPLATE_INVALID', 'the template was refused; nothing was changed', {
        violations,
      });
    }
    return {
      source,
      digest,
      warnings,
      spec: await this.resolveProvider(spec),
      locate: (path) => nearestPlace((at) => places.get(at), path),
    };
  }

  async checkCreate(tenantId: string, { spec, locate }: CompiledTemplate): Promise<TemplateVerdict> {
    return checkCreate(spec, { ...(await this.rules.contextForSpec(tenantId, spec)), locate });
  }

  async checkChange(
    tenantId: string,
    { before, after, ...terms }: SpecChangeRequest,
  ): Promise<TemplateVerdict> {
    const context = { ...(await this.rules.contextForSpec(tenantId, after.spec)), locate: after.locate };
    return checkClusterVersionChange({ from: before, to: after.spec, ...terms }, context);
  }

  async review(
    tenantId: string,
    { source, spec }: CompiledTemplate,
    row: StoredCluster | undefined,
    withDiffs: boolean,
  ): Promise<TemplateReview> {
    const { catalogue } = await this.rules.contextForSpec(tenantId, spec);
    const stored = row && {
      spec: row.spec,
      createdWithTalos: row.createdWithTalos,
      konnectivityDefault: row.konnectivityDefault,
      bootstrappedAt: row.bootstrappedAt,
    };
    return this.runner.run(tenantId, 'review', { source, spec, catalogue, stored, withDiffs });
  }

  /** Resolves a name from PROVIDER_ALIASES to its provider, so that the cluster survives a change of that setting. */
  private async resolveProvider(spec: ClusterSpec): Promise<ClusterSpec> {
    const { source } = spec.controlPlane;
    if (source.kind !== 'managed') {
      return spec;
    }
    const [, provider] = this.config.values.PROVIDER_ALIASES.find(([name]) => name === source.provider) ?? [];
    return provider === undefined || (await this.providers.aliases()).includes(source.provider)
      ? spec
      : { ...spec, controlPlane: { ...spec.controlPlane, source: { ...source, provider } } };
  }
}
