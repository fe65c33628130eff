import { Injectable } from '@nestjs/common';
import { isManaged } from '../../domain/clusters/cluster-spec';
import { OPT_OUT_IGNORED, optsOut, withoutOptOut } from '../../domain/konnectivity/conversion';
import { CONFIG_HALTS } from '../../domain/planner/config/config-conditions';
import type { CheckVerdict } from '../../domain/shared/errors';
import { sortKeys } from '../../domain/shared/sort-keys';
import { independent } from '../../domain/templates/independent-errors';
import { keepBackupInterval } from '../../domain/templates/keep-backup-interval';
import { nearestPlace } from '../../domain/templates/nearest-place';
import { offerSizes } from '../../domain/templates/read/read-managed';
import { hasTranslatedPatch, keepStoredPatches } from '../../domain/templates/translate-patches';
import { chooseSize } from '../../domain/sizes/choose-size';
import type { SizeTier } from '../../domain/sizes/size-tiers';
import { checkClusterVersionChange } from '../../domain/versions/check-version-change';
import { checkCreate } from '../../domain/versions/check-versions';
import { isMinorVersion } from '../../domain/versions/parse-version';
import { resolveVersions } from '../../domain/versions/resolve-versions';
import { Config } from '../../platform/config/config';
import type { ClusterOverview } from '../clusters/cluster-rows';
import { ClusterRepository } from '../clusters/cluster.repository';
import { VersionRules } from '../releases/version-rules';
import { SizeRepository } from '../sizes/size.repository';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { CreationDefaults } from './creation-defaults';
import { ManagedCatalogue } from './managed-catalogue.repository';
import {
  TemplateCompiler,
  templateInvalid,
  type CompiledTemplate,
  type ReviewedCluster,
  type SpecChangeRequest,
  type TemplateReview,
  type TemplateSource,
  type VersionedCluster,
} from './ports/template-compiler';
import { TemplateRunner } from './ports/template-runner';

/** Applies the template and version rules with this installation's release catalog and policies. */
@Injectable()
export class DomainTemplateCompiler extends TemplateCompiler {
  constructor(
    private readonly config: Config,
    private readonly rules: VersionRules,
    private readonly runner: TemplateRunner,
    private readonly providers: ManagedCatalogue,
    private readonly sizes: SizeRepository,
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly defaults: CreationDefaults,
  ) {
    super();
  }

  async compile(tenantId: string, source: TemplateSource): Promise<CompiledTemplate> {
    const compiled = await this.draft(tenantId, source);
    if (compiled.errors.length > 0) {
      throw templateInvalid(compiled.errors);
    }
    return compiled;
  }

  async draft(tenantId: string, source: TemplateSource): Promise<CompiledTemplate> {
    const sizes = await this.sizes.list();
    const {
      spec: valid,
      draft,
      violations: errors,
      warnings,
      places,
      digest,
    } = await this.runner.run(tenantId, 'compile', {
      ...source,
      sizes,
    });
    const spec = valid ?? draft;
    if (spec === undefined) {
      throw templateInvalid(errors);
    }
    const locate: CompiledTemplate['locate'] = (path) => nearestPlace((at) => places.get(at), path);
    const written = { talosVersion: spec.talosVersion, kubernetesVersion: spec.kubernetesVersion };
    const cluster = await this.clusters.findOverview(this.work.reader(tenantId), { name: spec.name });
    // The overview has no patches.
    const stored =
      cluster !== undefined && hasTranslatedPatch(spec)
        ? await this.work.run(tenantId, (tx) => this.clusters.find(tx, spec.name))
        : undefined;
    const kept = keepStoredPatches(spec, stored?.spec);
    const all = [...warnings, ...kept.warnings.map((one) => ({ ...locate(one.path), ...one }))];
    const sized = await this.withSize(
      { source, digest, errors, warnings: all, spec: kept.spec, written, locate },
      cluster,
      sizes,
    );
    return this.resolve(tenantId, sized, cluster);
  }

  private async withSize(
    compiled: CompiledTemplate,
    cluster: ClusterOverview | undefined,
    sizes: readonly SizeTier[],
  ): Promise<CompiledTemplate> {
    const { source, spec, digest, locate } = compiled;
    const { source: wanted } = spec.controlPlane;
    if (wanted.kind !== 'managed') {
      return compiled;
    }
    const stored = cluster?.spec.controlPlane.source;
    const current = stored?.kind === 'managed' ? stored : undefined;
    const chosen = chooseSize({ size: wanted.size, current, isResize: source.isResize }, sizes);
    const provider = await this.resolveProvider(wanted.provider);
    const resolved = { ...wanted, provider, ...chosen };
    const sized = {
      ...compiled,
      spec: { ...spec, controlPlane: { ...spec.controlPlane, source: resolved } },
    };
    if (chosen === undefined) {
      const path = 'ControlPlane.managed.size';
      const reason = `Size "${wanted.size}" is no longer offered.`;
      const retired = { ...locate(path), path, code: 'TIER_RETIRED', reason, remedy: offerSizes(sizes) };
      return { ...sized, errors: independent(compiled.errors, [retired]) };
    }
    return {
      ...sized,
      // An edit of the size after a preview makes that preview stale.
      digest: digest + (chosen.tier === undefined ? '' : JSON.stringify(sortKeys(chosen.tier))),
    };
  }

  async resolve(
    tenantId: string,
    asWritten: CompiledTemplate,
    cluster: VersionedCluster | undefined,
  ): Promise<CompiledTemplate> {
    const compiled = cluster?.convertedAt ? ignoreOptOut(asWritten) : asWritten;
    const { written, source, locate } = compiled;
    const spec = keepBackupInterval(compiled.spec, cluster?.spec);
    const { upgradedFrom, takenBack } = cluster?.maintenance ?? {};
    if (upgradedFrom === undefined && !Object.values(written).some(isMinorVersion)) {
      return { ...compiled, spec };
    }
    const runningTalos = cluster?.runningVersions?.talos;
    const { versions, warnings } = resolveVersions(
      { written, exact: source.versions, current: cluster?.spec, upgradedFrom, takenBack, runningTalos },
      await this.rules.contextForSpec(tenantId, spec),
    );
    return {
      ...compiled,
      spec: { ...spec, ...versions },
      warnings: [
        ...compiled.warnings.filter(({ code }) => code !== 'UPGRADED_BY_PLATFORM'),
        ...warnings.map((one) => ({ ...locate(one.path), ...one })),
      ],
    };
  }

  async checkCreate(tenantId: string, { spec, locate }: CompiledTemplate): Promise<CheckVerdict> {
    return checkCreate(spec, { ...(await this.rules.contextForSpec(tenantId, spec)), locate });
  }

  async checkChange(tenantId: string, { before, after, ...terms }: SpecChangeRequest): Promise<CheckVerdict> {
    const context = { ...(await this.rules.contextForSpec(tenantId, after.spec)), locate: after.locate };
    return checkClusterVersionChange({ from: before, to: after.spec, ...terms }, context);
  }

  async review(
    tenantId: string,
    { source, spec, errors }: CompiledTemplate,
    row: ReviewedCluster | undefined,
    withDiffs: boolean,
  ): Promise<TemplateReview> {
    const { catalogue } = await this.rules.contextForSpec(tenantId, spec);
    const stored = row && {
      spec: row.spec,
      createdWithTalos: row.createdWithTalos,
      konnectivityDefault: row.konnectivityDefault,
      goodFeatures: row.goodFeatures,
      bootstrappedAt: row.bootstrappedAt,
      configRevision: runningRevision(row),
    };
    const { hiddenNodes, konnectivityDefault } = row ?? (await this.defaults.read(isManaged(spec)));
    const defaults = { hiddenNodes, konnectivityDefault };
    return this.runner.run(tenantId, 'review', {
      source,
      spec,
      errors,
      catalogue,
      stored,
      defaults,
      withDiffs,
    });
  }

  /** Resolves a name from PROVIDER_ALIASES to its provider, so that the cluster survives a change of that setting. */
  private async resolveProvider(named: string): Promise<string> {
    const [, provider] = this.config.values.PROVIDER_ALIASES.find(([name]) => name === named) ?? [];
    return provider === undefined || (await this.providers.aliases()).includes(named) ? named : provider;
  }
}

function ignoreOptOut(compiled: CompiledTemplate): CompiledTemplate {
  const { spec, warnings, locate } = compiled;
  const warning = { ...locate(OPT_OUT_IGNORED.path), ...OPT_OUT_IGNORED };
  return optsOut(spec)
    ? { ...compiled, spec: withoutOptOut(spec), warnings: [...warnings, warning] }
    : compiled;
}

/** After a failed config rollout the machines still have their earlier fixes, and the next change brings the new ones. */
const runningRevision = ({ conditions, configRevision, goodConfigRevision }: ReviewedCluster): number =>
  conditions.some(({ reason }) => CONFIG_HALTS.includes(reason)) ? goodConfigRevision : configRevision;
