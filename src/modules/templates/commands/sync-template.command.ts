import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { isManaged } from '../../../domain/clusters/cluster-spec';
import { protectionAfterSync } from '../../../domain/clusters/deletion-protection';
import { listMachineSets } from '../../../domain/clusters/list-machine-sets';
import { listTenantPatches } from '../../../domain/clusters/list-tenant-patches';
import { refuseReverts, requireConsent } from '../../../domain/consent/require-consent';
import { isExport } from '../../../domain/exports/restore-as-export';
import {
  changesMachines,
  recordChange,
  type PlatformUpgrade,
} from '../../../domain/maintenance/maintenance-record';
import type { OperationKind } from '../../../domain/operations/step-table';
import { NEWEST_CONFIG_REVISION } from '../../../domain/platform-config/config-revisions';
import { kindsOfEffects, type Effect, type EffectKind } from '../../../domain/shared/effect';
import type { Violation } from '../../../domain/shared/errors';
import type { Writer } from '../../../domain/templates/writers/writer';
import { isTakeover, recordWrite, type WriterRecord } from '../../../domain/templates/writers/writer-record';
import { Config } from '../../../platform/config/config';
import type { BackupRow } from '../../backups/backup.repository';
import { ClusterOperations } from '../../clusters/cluster-operations';
import type { ClusterRow, StoredRestore } from '../../clusters/cluster-rows';
import { ClusterRepository } from '../../clusters/cluster.repository';
import { restoreOf } from '../../clusters/restore-source';
import { hasStoppedUpgrade, holdAfterSync, kindsOfSync } from '../../clusters/upgrade-run';
import { WindowOverrides } from '../../clusters/window-overrides';
import { ExportLog } from '../../backups/export-log';
import type { OperationRow } from '../../operations/operation.repository';
import { StandbyClaims } from '../standbys/standby-claims';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork, type TenantTx } from '../../../database/tenant-unit-of-work';
import { BackupWaivers } from '../backup-waivers';
import { ChangeFacts } from '../change-facts';
import { changeOf } from '../check-writers';
import { ClusterRevisionRepository } from '../cluster-revision.repository';
import { CreationDefaults } from '../creation-defaults';
import { newEndpointHost } from '../new-endpoint-host';
import { SyncPlanner } from '../plan-sync';
import { PlatformResets } from '../platform-resets';
import type { ChangeTerms, CompiledTemplate, TemplateSource } from '../ports/template-compiler';
import { refuseStalePreview } from '../preview-token';
import { RestoreAdmission } from '../restore-admission';
import type { SyncPlan } from '../sync-plan';
import { takesConfigFixes } from '../../../domain/templates/config-features';
import { lifetimeAfterSync } from '../../../domain/clusters/lifetime';

export interface SyncedTemplate {
  readonly operation: OperationRow;
  /** The sync changed nothing, so the operation that it returns is an earlier one. */
  readonly unchanged: boolean;
  readonly halts: SyncPlan['halts'];
  /** Problems in the template that did not block the sync. */
  readonly warnings: readonly Violation[];
}

export interface Consent {
  /** The kinds of effect that the user accepts. */
  readonly accept?: readonly EffectKind[] | undefined;
  /** The token of the preview that the user saw. If undefined, the sync is not checked against a preview. */
  readonly previewToken?: string | undefined;
}

export interface SyncTerms extends ChangeTerms, Consent {
  /** Set if the platform chose the change. Its upgrades have rules of their own, and need no consent. */
  readonly platform?: PlatformUpgrade | undefined;
  readonly awaitAcknowledgement?: boolean;
}

/** Creates or updates a cluster to match its template, or does nothing if it already matches. */
export class SyncTemplate extends Command<SyncedTemplate> {
  constructor(
    readonly invocation: Invocation,
    readonly source: TemplateSource,
    readonly terms: SyncTerms,
  ) {
    super();
  }
}

@CommandHandler(SyncTemplate)
export class SyncTemplateHandler implements ICommandHandler<SyncTemplate> {
  constructor(
    private readonly config: Config,
    private readonly work: TenantUnitOfWork,
    private readonly planner: SyncPlanner,
    private readonly clusters: ClusterRepository,
    private readonly revisions: ClusterRevisionRepository,
    private readonly operations: ClusterOperations,
    private readonly audit: AuditLog,
    private readonly defaults: CreationDefaults,
    private readonly standbys: StandbyClaims,
    private readonly overrides: WindowOverrides,
    private readonly restores: RestoreAdmission,
    private readonly exports: ExportLog,
    private readonly facts: ChangeFacts,
    private readonly waivers: BackupWaivers,
    private readonly resets: PlatformResets,
  ) {}

  async execute({ invocation, source, terms }: SyncTemplate): Promise<SyncedTemplate> {
    const compiled = await this.planner.review(invocation.tenantId, source);
    const storage = await this.facts.storageBeforeSync(invocation.tenantId, compiled, source);
    return this.work.run(invocation.tenantId, async (tx) => {
      const writer = terms.platform === undefined ? invocation.writer : undefined;
      const plan = await this.planner.plan(tx, compiled, { lock: true, ...terms, writer });
      await this.admit(tx, plan, terms);
      const effects =
        terms.platform === undefined
          ? await this.facts.effectsOfSync(tx, plan, { source, writer }, storage)
          : [];
      refuseStalePreview(plan, effects, terms.previewToken);
      if (terms.noRevert === true) {
        refuseReverts(effects);
      }
      requireConsent(effects, terms.accept ?? []);
      const isKept = plan.action === 'none' && plan.existing !== undefined;
      if (isKept && terms.allowUnprotected) {
        await this.waivers.waiveOpenWork(tx, invocation, plan.existing);
      }
      const operation = isKept
        ? await this.keep(tx, invocation, plan.existing, source)
        : await this.write(tx, invocation, plan, { compiled, terms, effects });
      if (terms.platform === undefined) {
        await this.goOnWithoutUpgrade(tx, plan);
      }
      if (terms.platform?.overrideReason !== undefined) {
        await this.overrides.record(tx, invocation, plan.spec.name, terms.platform.overrideReason);
      }
      return { operation, unchanged: isKept, halts: plan.halts, warnings: plan.warnings };
    });
  }

  private async admit(tx: TenantTx, plan: SyncPlan, { role, platform }: SyncTerms): Promise<void> {
    await this.restores.admit(tx, plan, role);
    if (platform?.isReset === true && plan.existing !== undefined) {
      await this.resets.admit(tx, plan.existing, plan);
    }
  }

  private async keep(
    tx: TenantTx,
    invocation: Invocation,
    cluster: ClusterRow,
    source: TemplateSource,
  ): Promise<OperationRow> {
    const record = cluster.writers ?? {};
    const writer = writerOf(invocation, source);
    const writers =
      writer !== undefined && isTakeover(record, writer)
        ? recordWrite(record, changeOf({ spec: cluster.spec, existing: cluster }), writer)
        : record;
    if (cluster.templateText !== source.template || writers !== record) {
      await this.clusters.updateText(tx, cluster.id, source.template, writers);
    }
    return this.operations.latest(tx, cluster, invocation.actor);
  }

  private async write(
    tx: TenantTx,
    invocation: Invocation,
    plan: SyncPlan,
    {
      compiled,
      terms,
      effects,
    }: { compiled: CompiledTemplate; terms: SyncTerms; effects: readonly Effect[] },
  ): Promise<OperationRow> {
    const { spec, existing, embeddedDiscovery, source } = plan;
    const write = {
      spec,
      templateText: compiled.source.template,
      writers: writersAfter(plan, terms, writerOf(invocation, compiled.source)),
      embeddedDiscovery,
      deletionProtection: protectionAfterSync(existing, spec),
      lifetime: lifetimeAfterSync(existing, spec, new Date()),
      awaitsReady: existing === undefined,
      sets: listMachineSets(spec),
      removeFirst: compiled.source.removeFirst,
      patches: listTenantPatches(spec),
    };
    if (existing !== undefined) {
      await this.revisions.keep(tx, existing, invocation.actor);
    }
    const fixes = configFixes(plan);
    const cluster =
      existing === undefined
        ? ((await this.standbys.claim(tx, write)) ??
          (await this.clusters.create(tx, {
            ...write,
            ...fixes,
            endpointHost: newEndpointHost(this.config.values.CLUSTER_DOMAIN),
            ...(await this.defaults.read(isManaged(spec))),
            ...(source && { restore: beginFrom(source, invocation) }),
          })))
        : await this.clusters.update(tx, existing.id, {
            ...write,
            ...fixes,
            maintenance: recordChange(
              existing.maintenance,
              [existing.spec, spec],
              terms.platform,
              new Date(),
              plan.attempts,
            ),
            upgradeHold: holdAfterSync(existing, spec),
          });
    await this.requestChanges(tx, plan, terms);
    const kinds = kindsOf(plan);
    const operation = await this.startOperations(tx, invocation, plan, { cluster, kinds, terms });
    await this.planner.admit(tx, compiled, plan, cluster.id);
    await this.audit.allowed(tx, invocation, `cluster.${kinds[0]}`, `cluster/${cluster.name}`, {
      generation: cluster.generation,
      changed: plan.changes.map((change) => change.path),
      operation: operation.id,
      ...(write.lifetime?.expiresAt && { expiresAt: write.lifetime.expiresAt.toISOString() }),
      ...(effects.length > 0 && { accepted: kindsOfEffects(effects) }),
      ...(source && { backup: source.id, source: source.clusterName, sourceId: source.clusterId }),
    });
    if (source !== undefined && isExport(source, spec)) {
      await this.exports.record(tx, invocation, source, cluster.name);
    }
    return existing === undefined && terms.awaitAcknowledgement === true
      ? this.operations.awaitAcknowledgement(tx, operation)
      : operation;
  }

  /** The platform's reset supersedes no operation, because a tenant may be waiting for it. */
  private startOperations(
    tx: TenantTx,
    { actor }: Invocation,
    plan: SyncPlan,
    { cluster, kinds, terms }: { cluster: ClusterRow; kinds: Kinds; terms: SyncTerms },
  ): Promise<OperationRow> {
    return terms.platform?.isReset === true
      ? this.operations.startBeside(tx, cluster, actor, kinds)
      : this.waivers.start(tx, plan, terms, () => this.operations.startInOrder(tx, cluster, kinds, actor));
  }

  /** A person's sync applies the template's other changes after a halt or an abort, also if it is the same template. */
  private async goOnWithoutUpgrade(tx: TenantTx, { existing, spec }: SyncPlan): Promise<void> {
    if (existing === undefined || !(hasStoppedUpgrade(existing) || changesMachines(existing.spec, spec))) {
      return;
    }
    if (await this.clusters.giveUpUpgrade(tx, existing.id)) {
      await this.operations.announce(tx, existing.id);
    }
  }

  /** Call it after the cluster's update, which would overwrite the record of the request. */
  private async requestChanges(
    tx: TenantTx,
    { existing, spec }: SyncPlan,
    { platform }: SyncTerms,
  ): Promise<void> {
    if (existing !== undefined && (platform?.isImmediate ?? changesMachines(existing.spec, spec))) {
      await this.clusters.requestChanges(tx, existing.id, platform === undefined);
    }
  }
}

function configFixes({ existing, spec }: SyncPlan): { configRevision?: number } {
  const isDue =
    existing === undefined ||
    (existing.configRevision < NEWEST_CONFIG_REVISION &&
      takesConfigFixes(existing.spec, spec, existing.konnectivityDefault));
  return isDue ? { configRevision: NEWEST_CONFIG_REVISION } : {};
}

type Kinds = readonly [OperationKind, ...OperationKind[]];

const kindsOf = ({ existing, spec }: SyncPlan): Kinds =>
  existing === undefined ? ['create'] : kindsOfSync(existing, spec);

function writerOf({ writer: kind, actor }: Invocation, { fileName }: TemplateSource): Writer | undefined {
  const isNamed = kind === 'file' && fileName !== '<stdin>';
  return kind && { kind, by: actor, at: new Date().toISOString(), ...(isNamed && { fileName }) };
}

const writersAfter = (plan: SyncPlan, { platform }: SyncTerms, writer: Writer | undefined): WriterRecord =>
  recordWrite(plan.existing?.writers ?? {}, changeOf(plan), platform === undefined ? writer : 'platform');

/** Builds the restore record of a cluster created from a backup. It has nothing to wipe, so the restore begins at once. */
function beginFrom(source: BackupRow, invocation: Invocation): StoredRestore {
  const at = new Date();
  return {
    ...restoreOf(source, invocation, 'requested by bootstrapSpec in the template', at),
    begunAt: at.toISOString(),
  };
}
