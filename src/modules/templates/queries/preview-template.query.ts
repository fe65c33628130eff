import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { refuseReverts } from '../../../domain/consent/require-consent';
import { warnOfLockout } from '../../../domain/network/authorized-networks';
import { describeCopy } from '../../../domain/preview/describe-copy';
import { listLeavingMachines } from '../../../domain/preview/leaving-machines';
import { reduceStorage } from '../../../domain/preview/reduced-preview';
import { removalConsequences } from '../../../domain/preview/volume-consequences';
import { DomainError } from '../../../domain/shared/errors';
import { Config } from '../../../platform/config/config';
import { BackupContents } from '../../backups/backup-contents';
import { StandbyClaims } from '../standbys/standby-claims';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { ChangeFacts, effectsOf, type MachineFacts } from '../change-facts';
import { GatewayPortRepository } from '../gateway-port.repository';
import { SyncPlanner, type ReviewedTemplate } from '../plan-sync';
import type { ChangeTerms, TemplateSource } from '../ports/template-compiler';
import { previewSync, type SyncPreview } from '../preview-sync';
import { RestoreAdmission } from '../restore-admission';
import type { SyncPlan } from '../sync-plan';
import type { Consequence } from '../../../domain/shared/consequence';
import { claimConsequences } from '../../../domain/preview/manifest-consequences';

/** Previews a sync's effect on the machines, even if the sync would be refused. */
export class PreviewTemplate extends Query<SyncPreview> {
  constructor(
    readonly tenantId: string,
    readonly source: TemplateSource,
    readonly terms: ChangeTerms,
    /** The IP address from which the preview is requested. */
    readonly caller?: string,
  ) {
    super();
  }
}

@QueryHandler(PreviewTemplate)
export class PreviewTemplateHandler implements IQueryHandler<PreviewTemplate> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly planner: SyncPlanner,
    private readonly facts: ChangeFacts,
    private readonly standbys: StandbyClaims,
    private readonly gateway: GatewayPortRepository,
    private readonly restores: RestoreAdmission,
    private readonly backups: BackupContents,
    private readonly config: Config,
  ) {}

  async execute({ tenantId, source, terms, caller }: PreviewTemplate): Promise<SyncPreview> {
    const compiled = await this.planner.review(tenantId, source, true);
    const lockoutWarnings = await this.lockoutWarnings(compiled, caller);
    const { preview, running } = await this.work.run(tenantId, async (tx) => {
      const machines = await this.facts.running(tx, compiled, source);
      let outcome = await this.planner.plan(tx, compiled, { lock: false, ...terms }).catch(asRefusal);
      if (!(outcome instanceof DomainError)) {
        outcome = { ...outcome, warnings: [...outcome.warnings, ...lockoutWarnings] };
        await this.restores.admit(tx, outcome, terms.role);
      }
      const inPlace = !this.config.values.UPGRADE_BY_REPLACEMENT;
      return {
        preview: await this.standbys.explain(previewSync(compiled, outcome, machines, inPlace)),
        running: machines,
      };
    });
    const pending = preview.plan?.removals.continued ?? [];
    const { isReduced = false } = source;
    const { hostnames, found, claims } = await this.facts.storage(compiled, running, pending);
    const facts = {
      machines: running,
      storage: { hostnames, claims, found: isReduced ? found.map(reduceStorage) : found },
    };
    const { objects, possibleOwners } = compiled.review;
    const change = preview.plan ?? { ...compiled, objects, possibleOwners };
    const effects = effectsOf(change, { source, writer: terms.writer }, facts);
    if (terms.noRevert === true) {
      refuseReverts(effects);
    }
    const consequences = [
      ...preview.consequences,
      ...(await this.copyConsequences(preview, isReduced)),
      ...claimConsequences(possibleOwners, claims, isReduced),
      ...dataLosses(compiled, facts, pending),
    ];
    return { ...preview, consequences, effects };
  }

  private async copyConsequences(
    { plan }: Pick<SyncPreview, 'plan'>,
    isReduced: boolean,
  ): Promise<Consequence[]> {
    if (plan?.source === undefined) {
      return [];
    }
    return describeCopy(plan.source, isReduced ? undefined : await this.backups.accountTokens(plan.source));
  }

  /** Warns if the template's authorized networks would shut out the caller. */
  private async lockoutWarnings(
    { existing, spec, locate }: ReviewedTemplate,
    caller: string | undefined,
  ): Promise<SyncPlan['warnings']> {
    const before = existing?.spec.features.authorizedNetworks;
    const after = spec.features.authorizedNetworks;
    const admitted = after && existing && (await this.gateway.directAddresses(existing.id));
    return warnOfLockout(before, after, caller, admitted).map((one) => ({ ...locate(one.path), ...one }));
  }
}

/** Names the volumes and data disks of the machines that the sync removes, and of those that are still `pending`. */
function dataLosses(
  { existing, spec }: ReviewedTemplate,
  { machines, storage }: MachineFacts,
  pending: readonly string[],
): Consequence[] {
  const candidates = existing ? listLeavingMachines(existing.spec, spec, machines).candidates : [];
  return removalConsequences(
    storage.found,
    candidates.filter((name) => !pending.includes(name)),
  );
}

/** Returns an error that lists template problems, for the preview to show. Any other error is rethrown. */
function asRefusal(error: unknown): DomainError {
  if (error instanceof DomainError && error.violations.length > 0) {
    return error;
  }
  throw error;
}
