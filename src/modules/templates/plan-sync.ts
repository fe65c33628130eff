import { Injectable } from '@nestjs/common';
import { hasAutoscaledPool, type SetTargets } from '../../domain/clusters/autoscale-range';
import { warnOfQuota } from '../../domain/autoscaling/warn-of-quota';
import { isManaged, type ClusterSpec } from '../../domain/clusters/cluster-spec';
import { withActualProtection } from '../../domain/clusters/deletion-protection';
import { diffClusterSpec } from '../../domain/clusters/diff-cluster-spec';
import { listMachineSets, replicasAfterSync } from '../../domain/clusters/list-machine-sets';
import { refuseImmutableChange, type FormerSource } from '../../domain/clusters/refuse-immutable-change';
import { refuseUnavailableChange } from '../../domain/templates/refuse-unavailable-change';
import { chooseDiscovery } from '../../domain/discovery/choose-discovery';
import { NO_PENDING_REMOVALS, predictRemovals } from '../../domain/preview/pending-removals';
import type { Amounts, QuotaKind } from '../../domain/quota/check-quota';
import { wantedAddresses } from '../../domain/service-addresses/plan-addresses';
import { DomainError, type Violation, type CheckVerdict } from '../../domain/shared/errors';
import { despiteVersions, independent } from '../../domain/templates/independent-errors';
import { refuseSlips } from '../../domain/templates/refuse-slips';
import { checkClassVolumes } from '../../domain/storage/check-volumes';
import { Config } from '../../platform/config/config';
import { PUBLIC_DISCOVERY_HOST } from '../../platform/config/discovery-settings';
import { BackupRepository } from '../backups/backup.repository';
import type { ClusterRow } from '../clusters/cluster-rows';
import { ClusterRepository } from '../clusters/cluster.repository';
import { TemplateReferencesRepository } from './template-references.repository';
import { ClusterMachineRepository } from '../clusters/machines/cluster-machine.repository';
import { ClusterInspector } from '../clusters/ports/cluster-inspector';
import { QuotaRepository } from '../quota/quota.repository';
import { currentReach } from '../../database/cluster-reach';
import { admitNewName } from '../../domain/access/cluster-not-found';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { SizeAdmission } from '../quota/size-admission';
import { AddressAdmission, refuseShortage } from '../service-addresses/address-admission';
import { namedMachines, warnOfAwaited } from './awaited-machines';
import { findBootstrapSource } from './bootstrap-source';
import { checkWriters } from './check-writers';
import { ClassAdmission } from './class-admission';
import { refuseForeignMachines } from './foreign-machines';
import { GatewayPortCheck } from './gateway-port-check';
import { InstallationChecks, MANAGED_DISABLED } from './installation-checks';
import {
  TemplateCompiler,
  templateInvalid,
  type ChangeTerms,
  type CompiledTemplate,
  type TemplateReview,
  type TemplateSource,
} from './ports/template-compiler';
import { refuseStaleRequest, requestToken } from './preview-token';
import { HaltCheck, warnOfHalt } from './halt-check';
import { planStoppedUpgrade } from './stopped-upgrade';
import { SubnetCheck } from './subnet-check';
import type { SyncPlan } from './sync-plan';
import { warnOfHolds, warnOfMaintenance, warnOfWebhooks } from './warn-of-holds';
import { releaseInForce } from '../../domain/planner/observe/changes/release-in-force';
import type { ReleaseInForce } from '../../domain/versions/version-verdict';
import { refusePastEnd, refuseProtectedLifetime } from '../../domain/clusters/lifetime';

export interface SyncOptions extends ChangeTerms {
  readonly lock: boolean;
  /** The token of the preview that the user confirmed. If undefined, the sync is not checked against a preview. */
  readonly previewToken?: string | undefined;
}

export interface ReviewedTemplate extends CompiledTemplate {
  /** The cluster as it was when the template was checked; undefined if it did not exist. */
  readonly existing: ClusterRow | undefined;
  readonly review: TemplateReview;
}

interface ActionFindings extends CheckVerdict, Pick<SyncPlan, 'changes' | 'source'> {
  /** The template is valid, but the cluster cannot change to it. */
  readonly isChangeRefused: boolean;
}

interface Findings extends ActionFindings, Pick<SyncPlan, 'embeddedDiscovery' | 'addresses'> {
  readonly admitClasses: () => void;
}

/** Runs every check of a template sync, reports all independent errors together, and writes nothing. */
@Injectable()
export class SyncPlanner {
  constructor(
    private readonly config: Config,
    private readonly work: TenantUnitOfWork,
    private readonly compiler: TemplateCompiler,
    private readonly installation: InstallationChecks,
    private readonly clusters: ClusterRepository,
    private readonly references: TemplateReferencesRepository,
    private readonly machines: ClusterMachineRepository,
    private readonly backups: BackupRepository,
    private readonly quotas: QuotaRepository,
    private readonly classes: ClassAdmission,
    private readonly sizes: SizeAdmission,
    private readonly ports: GatewayPortCheck,
    private readonly subnets: SubnetCheck,
    private readonly addresses: AddressAdmission,
    private readonly inspector: ClusterInspector,
    private readonly halts: HaltCheck,
  ) {}

  /** Runs the slow template checks without holding a database connection. */
  async review(tenantId: string, source: TemplateSource, withDiffs = false): Promise<ReviewedTemplate> {
    const draft = await this.compiler.draft(tenantId, source);
    const offered = await this.installation.check(draft.spec);
    const existing = await this.work.run(tenantId, (tx) => this.clusters.find(tx, draft.spec.name));
    const warnings = [...draft.warnings, ...placed(draft, offered.warnings)];
    const compiled = await this.compiler.resolve(tenantId, { ...draft, warnings }, existing);
    const review = await this.compiler.review(tenantId, compiled, existing, withDiffs);
    const reviewed = { ...compiled, existing, review };
    const errors = independent(draft.errors, placed(draft, offered.violations), review.contents);
    if (errors.length === 0) {
      return reviewed;
    }
    // The caller's terms could lift these refusals, so they are left to the sync of a valid template.
    const terms = { allowUnprotected: true };
    const further = await this.work.run(tenantId, (tx) => this.check(tx, reviewed, terms));
    const violations = independent(errors, further.violations);
    throw errors[0]?.code === MANAGED_DISABLED.code
      ? new DomainError(
          'refused',
          'MANAGED_CONTROL_PLANES_DISABLED',
          'managed control planes are disabled in this installation',
          { violations },
        )
      : templateInvalid(violations);
  }

  /** Locks the cluster, and checks the template again if another sync or a conversion has changed the cluster meanwhile. */
  private async locked(tx: TenantTx, reviewed: ReviewedTemplate): Promise<ReviewedTemplate> {
    const existing = await this.clusters.lock(tx, reviewed.spec.name);
    const isSame =
      existing?.id === reviewed.existing?.id &&
      existing?.generation === reviewed.existing?.generation &&
      existing?.convertedAt?.getTime() === reviewed.existing?.convertedAt?.getTime();
    if (isSame) {
      return { ...reviewed, existing };
    }
    const compiled = await this.compiler.resolve(tx.tenantId, reviewed, existing);
    return {
      ...compiled,
      existing,
      review: await this.compiler.review(tx.tenantId, compiled, existing, false),
    };
  }

  /** Plans a sync. With `lock`, other writers of this cluster name are blocked until the transaction ends. */
  async plan(tx: TenantTx, reviewed: ReviewedTemplate, options: SyncOptions): Promise<SyncPlan> {
    const compiled = options.lock ? await this.locked(tx, reviewed) : reviewed;
    const { spec, existing, review } = compiled;
    const inspected = existing && (await this.inspector.inspect(existing.id));
    const removals = inspected ? predictRemovals(inspected.snapshot, spec) : NO_PENDING_REMOVALS;
    const token = requestToken(compiled, existing, options);
    refuseStaleRequest(compiled, existing, token, options.previewToken);
    if (existing === undefined) {
      admitNewName(spec.name, currentReach());
    }
    if (existing !== undefined && existing.deleteRequestedAt !== null) {
      const message = `cluster ${spec.name} is being deleted; its name can be reused afterwards`;
      throw new DomainError('refused', 'CLUSTER_DELETING', message);
    }
    const { violations, isChangeRefused, admitClasses, warnings, ...found } = await this.check(
      tx,
      compiled,
      options,
    );
    refuse(violations, isChangeRefused ? changeRefused : templateInvalid);
    admitClasses();
    const action = existing === undefined ? 'create' : found.changes.length === 0 ? 'none' : 'update';
    const growth =
      action === 'none'
        ? {}
        : growthOf(compiled, existing && (await this.clusters.setTargets(tx, existing.id)));
    if (Object.keys(growth).length > 0) {
      await this.quotas.check(tx, growth);
    }
    if (action !== 'none') {
      refuseShortage(found.addresses);
      await this.sizes.check(tx.tenantId, { spec, existing });
      await this.ports.admit(tx.tenantId, compiled, existing);
    }
    const halts = action === 'none' ? await this.halts.list(tx, existing) : [];
    const stopped = planStoppedUpgrade(inspected?.snapshot, { existing, spec, action });
    const others = [
      ...checkWriters({ spec, existing, action }, options),
      ...review.warnings,
      ...halts.map(warnOfHalt),
      ...placed(compiled, stopped.warnings),
      ...warnOfHolds(existing),
      ...warnOfWebhooks(existing, spec),
      ...warnOfMaintenance(existing, compiled),
      ...(await this.findAwaited(tx, compiled, existing?.id)),
    ];
    return {
      ...found,
      ...stopped,
      token,
      spec,
      existing,
      action,
      growth,
      removals,
      objects: review.objects,
      possibleOwners: review.possibleOwners,
      halts,
      warnings: [...warnings, ...others],
    };
  }

  /** Finds all errors that depend on the tenant's resources or on the stored cluster. */
  private async check(tx: TenantTx, compiled: ReviewedTemplate, terms: ChangeTerms): Promise<Findings> {
    const { spec, existing } = compiled;
    const slips = refuseSlips(compiled.warnings, spec, existing?.spec);
    const classes = await this.classes.check(tx, spec);
    const { EMBEDDED_DISCOVERY_URL, DISCOVERY_URL } = this.config.values;
    const discovery = chooseDiscovery(spec, existing, {
      hasEmbedded: EMBEDDED_DISCOVERY_URL !== undefined,
      isPublic: new URL(DISCOVERY_URL).hostname === PUBLIC_DISCOVERY_HOST,
    });
    const foreign = await refuseForeignMachines(this.references, tx, compiled);
    // An overlap would tell the caller the addresses of machines that it may not name.
    const subnets =
      foreign.length > 0
        ? { violations: compiled.source.isOutsideRole === true ? [] : foreign, warnings: [] }
        : await this.subnets.check(tx.tenantId, spec, compiled.review);
    const addresses = await this.addresses.check(tx.tenantId, compiled);
    const invalid = placed(
      compiled,
      [slips, classes, discovery, subnets, addresses].flatMap(({ violations }) => violations),
    );
    const aboveQuota = hasAutoscaledPool(spec)
      ? warnOfQuota(spec, { machines: (await this.quotas.limits(tx)).machines, classes: classes.limits })
      : [];
    const own = await (existing === undefined
      ? this.checkCreate(tx, compiled)
      : this.checkChange(tx, compiled, existing, terms));
    return {
      ...own,
      violations: [...invalid, ...own.violations],
      isChangeRefused: invalid.length === 0 && own.isChangeRefused,
      warnings: [
        ...slips.warnings,
        ...placed(compiled, [
          ...discovery.warnings,
          ...subnets.warnings,
          ...addresses.warnings,
          ...aboveQuota,
          ...checkClassVolumes(spec, compiled.review.volumes, classes.shapes),
        ]),
        ...own.warnings,
      ],
      embeddedDiscovery: discovery.embedded,
      addresses,
      admitClasses: classes.admit,
    };
  }

  private async checkCreate(tx: TenantTx, compiled: ReviewedTemplate): Promise<ActionFindings> {
    const { spec, review } = compiled;
    const versions = await this.compiler.checkCreate(tx.tenantId, compiled);
    const { source, violations, warnings } = await findBootstrapSource(this.backups, tx, compiled);
    return {
      violations: [
        ...versions.violations,
        ...review.images,
        ...despiteVersions(review.configs, versions.violations),
        ...placed(compiled, [...violations, ...(await this.installation.checkCreate(spec))]),
      ],
      warnings: [...versions.warnings, ...placed(compiled, warnings)],
      isChangeRefused: false,
      changes: [],
      ...(source && { source }),
    };
  }

  private async checkChange(
    tx: TenantTx,
    compiled: ReviewedTemplate,
    existing: ClusterRow,
    terms: ChangeTerms,
  ): Promise<ActionFindings> {
    const { spec, review, errors } = compiled;
    const before = existing.spec;
    const changes = diffClusterSpec(withActualProtection(existing), spec);
    if (changes.length === 0) {
      return { violations: [], warnings: [], isChangeRefused: false, changes };
    }
    const versions = await this.compiler.checkChange(tx.tenantId, {
      before,
      after: compiled,
      createdWithTalos: existing.createdWithTalos,
      observedTalos: await this.machines.observedTalosVersions(tx, existing.id),
      inForce: await this.findInForce(existing, spec),
      kubernetesSpan: existing.kubernetesSpan ?? undefined,
      talosReturns: existing.maintenance.talosReturns,
    });
    // A field that could not be read would look like a change.
    const isWhole = errors.length === 0;
    const impossible = isWhole ? await this.refuseImpossible(tx, existing, spec) : [];
    const allowUnprotected =
      terms.allowUnprotected || (await this.installation.expectsBackup(existing, spec));
    const unavailable =
      isWhole && versions.violations.length === 0
        ? refuseUnavailableChange({ before, after: spec, allowUnprotected })
        : [];
    const refused = placed(
      compiled,
      independent(impossible, versions.violations, review.images, unavailable),
    );
    return {
      violations: [...refused, ...despiteVersions(review.configs, versions.violations)],
      warnings: versions.warnings,
      isChangeRefused: refused.length > 0,
      changes,
    };
  }

  private async findInForce(existing: ClusterRow, spec: ClusterSpec): Promise<ReleaseInForce | undefined> {
    const inspected =
      spec.talosVersion === existing.spec.talosVersion
        ? undefined
        : await this.inspector.inspect(existing.id);
    return inspected && releaseInForce(inspected.snapshot);
  }

  private async refuseImpossible(
    tx: TenantTx,
    existing: ClusterRow,
    after: ClusterSpec,
  ): Promise<Violation[]> {
    const { id, spec: before } = existing;
    const occupiedSets = await this.machines.occupiedSets(tx, id);
    const removedPools = await this.machines.removedPools(tx, id, before);
    const sources = [...before.workers, ...after.workers].map(({ source }): FormerSource => source);
    const classNames = [...sources, ...removedPools.values()].flatMap(({ className }) => className ?? []);
    const ownClasses = await this.references.knownClasses(tx, classNames);
    return [
      ...refuseImmutableChange({ before, after, occupiedSets, removedPools, ownClasses }),
      ...refuseProtectedLifetime(existing, after),
      ...refusePastEnd(existing, after, new Date()),
    ];
  }

  /** Repeats the checks that depend on the tenant's other syncs, which then wait. Call it once the plan is written. */
  async admit(tx: TenantTx, compiled: CompiledTemplate, plan: SyncPlan, clusterId: string): Promise<void> {
    const { spec, existing, growth } = plan;
    const classes = await this.classes.check(tx, spec, true);
    refuse(placed(compiled, classes.violations), templateInvalid);
    classes.admit();
    await this.sizes.admit(tx, { spec, existing });
    await this.addresses.admit(tx, clusterId, plan, plan.addresses);
    const kinds = Object.keys(growth) as QuotaKind[];
    if (kinds.length > 0) {
      await this.quotas.admit(tx, ...kinds);
    }
  }

  private async findAwaited(
    tx: TenantTx,
    compiled: CompiledTemplate,
    clusterId: string | undefined,
  ): Promise<Violation[]> {
    const named = namedMachines(compiled.spec);
    const ids = named.map(({ id }) => id);
    return named.length === 0
      ? []
      : warnOfAwaited(named, await this.references.seenMachines(tx, ids, clusterId), compiled.locate);
  }
}

const placed = ({ locate }: CompiledTemplate, found: readonly Violation[]): Violation[] =>
  found.map((one) => ({ ...locate(one.path), ...one }));

function refuse(
  violations: readonly Violation[],
  toError: (violations: readonly Violation[]) => DomainError,
): void {
  if (violations.length > 0) {
    throw toError(violations);
  }
}

const changeRefused = (violations: readonly Violation[]): DomainError =>
  new DomainError('refused', 'CHANGE_REFUSED', 'the change was refused; nothing was changed', { violations });

/** What a sync adds to the tenant's usage. A tenant that is over its quota may still scale down. */
function growthOf({ spec, existing }: ReviewedTemplate, targets: SetTargets | undefined): Partial<Amounts> {
  // A managed control plane's machines do not count, and a cluster cannot become managed or stop being so.
  const counts = (name: string): boolean => !isManaged(spec) || name !== spec.controlPlane.name;
  const total = (sets: readonly (readonly [string, number])[]): number =>
    sets.reduce((sum, [name, replicas]) => sum + (counts(name) ? replicas : 0), 0);
  const after = listMachineSets(spec).map(
    (set) => [set.name, replicasAfterSync(set, targets?.get(set.name))] as const,
  );
  const machines = total(after) - total([...(targets ?? [])]);
  const serviceAddresses = wantedAddresses(spec) - wantedAddresses(existing?.spec);
  return {
    ...(targets === undefined && { clusters: 1 }),
    ...(machines > 0 && { machines }),
    ...(serviceAddresses > 0 && { serviceAddresses }),
  };
}
