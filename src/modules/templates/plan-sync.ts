import { Injectable } from '@nestjs/common';
import { isManaged, type ClusterSpec } from '../../domain/cluster/cluster-spec';
import { diffClusterSpec } from '../../domain/cluster/diff-cluster-spec';
import { listMachineSets } from '../../domain/cluster/list-machine-sets';
import { judgeUnavailableFields, type FieldVerdict } from '../../domain/cluster/judge-unavailable-fields';
import { refuseImmutableChange } from '../../domain/cluster/refuse-immutable-change';
import { refuseUnavailableChange } from '../../domain/cluster/refuse-unavailable-change';
import { setPath } from '../../domain/cluster/set-path';
import { findSelectorFault } from '../../domain/disk/disk-selector';
import { readManifest } from '../../domain/manifest/read-manifest';
import { judgeImageFields, listImageFields } from '../../domain/schematic/judge-image-fields';
import { DomainError, type Violation } from '../../domain/shared/errors';
import { Config } from '../../platform/config/config';
import { BackupRepository, type BackupRow } from '../backups/backup.repository';
import { QuotaRepository } from '../quota/quota.repository';
import { currentReach } from '../tenancy/cluster-reach';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';
import { namedMachines, warnOfAwaited } from './awaited-machines';
import { ClusterRepository, type ClusterRow } from '../clusters/cluster.repository';
import { judgeSource } from '../clusters/restore-source';
import { previewToken } from './preview-sync';
import { ExtensionCatalogue } from './ports/extension-catalogue';
import { ManagedCatalogue } from './ports/managed-catalogue';
import {
  TemplateCompiler,
  type ChangeTerms,
  type CompiledTemplate,
  type TemplateSource,
} from './ports/template-compiler';
import type { SyncPlan } from './sync-plan';

export interface SyncOptions extends ChangeTerms {
  readonly lock: boolean;
  /** The token of the confirmed preview. If undefined, the sync is not checked against a preview. */
  readonly previewToken?: string | undefined;
}

/** Runs every check of a sync, most useful error first, and writes nothing. */
@Injectable()
export class SyncPlanner {
  constructor(
    private readonly config: Config,
    private readonly compiler: TemplateCompiler,
    private readonly catalogue: ManagedCatalogue,
    private readonly extensions: ExtensionCatalogue,
    private readonly clusters: ClusterRepository,
    private readonly backups: BackupRepository,
    private readonly quotas: QuotaRepository,
  ) {}

  /** The checks that need no cluster: the template's text and the installation's options. */
  async compile(source: TemplateSource): Promise<CompiledTemplate> {
    const text = judged(this.compiler.compile(source), judgeUnavailableFields);
    const known =
      listImageFields(text.spec).length === 0 ? [] : await this.extensions.list(text.spec.talosVersion);
    const compiled = judged(text, (spec) => judgeImageFields(spec, known));
    refuseWrongManifests(compiled);
    await refuseWrongSelectors(compiled);
    if (!isManaged(compiled.spec)) {
      return compiled;
    }
    if (!this.config.values.MANAGED_CONTROL_PLANES) {
      throw new DomainError(
        'refused',
        'MANAGED_CONTROL_PLANES_DISABLED',
        'managed control planes are off in this installation',
        {
          violations: [this.disabled(compiled)],
        },
      );
    }
    const unknown = await this.unknownProvider(compiled);
    if (unknown !== undefined) {
      throw templateInvalid([unknown]);
    }
    return compiled;
  }

  /** `lock` blocks other writers of this cluster name until the transaction ends. */
  async plan(tx: TenantTx, compiled: CompiledTemplate, options: SyncOptions): Promise<SyncPlan> {
    const { spec } = compiled;
    await this.refuseUnknownClasses(tx, compiled);
    const existing = options.lock
      ? await this.clusters.lock(tx, spec.name)
      : await this.clusters.find(tx, spec.name);
    const warnings = [...compiled.warnings, ...(await this.findAwaited(tx, compiled, existing?.id))];
    const token = previewToken(spec, existing, options);
    if (options.previewToken !== undefined && options.previewToken !== token) {
      const message = `cluster ${spec.name} or its template has changed since the preview; nothing was changed`;
      throw new DomainError('stale', 'PREVIEW_STALE', message);
    }
    if (existing !== undefined) {
      return { token, ...(await this.planChange(tx, { ...compiled, warnings }, existing, options)) };
    }
    if (currentReach() !== undefined) {
      // The message does not reveal whether the cluster exists.
      const message = `this token is for single clusters, and ${spec.name} is none of them`;
      throw new DomainError('forbidden', 'FORBIDDEN', message);
    }
    const verdict = await this.compiler.checkCreate(tx.tenantId, compiled);
    refuse(verdict.violations, templateInvalid);
    refuse(this.compiler.judgeResults(compiled, undefined), templateInvalid);
    await this.quotas.admit(tx, 'clusters', 1);
    await this.admitMachines(tx, wantedMachines(spec));
    const told = [...warnings, ...verdict.warnings];
    const source = await this.findSource(tx, compiled);
    return {
      token,
      spec,
      existing,
      action: 'create',
      changes: [],
      warnings: told,
      ...(source && { source }),
    };
  }

  /** Finds the tenant's backup that `bootstrapSpec` names. Its cluster may have been deleted. */
  private async findSource(tx: TenantTx, { spec, locate }: CompiledTemplate): Promise<BackupRow | undefined> {
    const { bootstrapSpec: wanted } = spec.controlPlane;
    if (wanted === undefined) {
      return undefined;
    }
    const found = await this.backups.find(tx, wanted.snapshot);
    const backup = found?.clusterId === wanted.clusterUUID ? found : undefined;
    const target = { ...spec, clusterId: '' };
    const refusal = judgeSource(backup, { target, foreignNamed: true });
    const path = 'ControlPlane.bootstrapSpec';
    refuse(
      refusal === undefined
        ? []
        : [{ ...locate(path), path, code: refusal.code, reason: refusal.message, remedy: refusal.remedy }],
      templateInvalid,
    );
    return backup;
  }

  private async planChange(
    tx: TenantTx,
    compiled: CompiledTemplate,
    existing: ClusterRow,
    options: SyncOptions,
  ): Promise<Omit<SyncPlan, 'token'>> {
    const { spec, warnings } = compiled;
    if (existing.deleteRequestedAt !== null) {
      throw new DomainError(
        'refused',
        'CLUSTER_DELETING',
        `cluster ${spec.name} is being deleted; its name is free when that is done`,
      );
    }
    const before = existing.spec;
    const occupiedSets = await this.clusters.occupiedSets(tx, existing.id);
    const immutable = refuseImmutableChange({ before, after: spec, occupiedSets });
    refuse(
      immutable.map((violation) => ({ ...compiled.locate(violation.path), ...violation })),
      changeRefused,
    );
    // Compare the spec as it will be stored, so that undefined fields are not a change.
    const changes = diffClusterSpec(before, JSON.parse(JSON.stringify(spec)) as ClusterSpec);
    if (changes.length === 0) {
      return { spec, existing, action: 'none', changes, warnings };
    }
    const verdict = await this.compiler.checkChange(tx.tenantId, {
      before,
      after: compiled,
      createdWithTalos: existing.createdWithTalos,
      observedTalos: await this.clusters.observedTalosVersions(tx, existing.id),
      kubernetesSpan: existing.kubernetesSpan ?? undefined,
      allowDowngrade: options.allowDowngrade,
    });
    refuse(verdict.violations, changeRefused);
    // If the cluster has backups, the planner takes a fresh one before the upgrade.
    const allowUnprotected = options.allowUnprotected || existing.backup?.newest !== undefined;
    const unavailable = refuseUnavailableChange({ before, after: spec, allowUnprotected });
    refuse(
      unavailable.map((violation) => ({ ...compiled.locate(violation.path), ...violation })),
      changeRefused,
    );
    refuse(this.compiler.judgeResults(compiled, existing.createdWithTalos), templateInvalid);
    await this.admitMachines(tx, wantedMachines(spec) - wantedMachines(before));
    return { spec, existing, action: 'update', changes, warnings: [...warnings, ...verdict.warnings] };
  }

  /** A tenant over its quota may still scale down. */
  private async admitMachines(tx: TenantTx, more: number): Promise<void> {
    if (more > 0) {
      await this.quotas.admit(tx, 'machines', more);
    }
  }

  private async refuseUnknownClasses(tx: TenantTx, { spec, locate }: CompiledTemplate): Promise<void> {
    const named = [spec.controlPlane, ...spec.workers].flatMap((set) =>
      set.source.kind === 'class' ? [{ set, className: set.source.className }] : [],
    );
    const known = await this.clusters.knownClasses(
      tx,
      named.map(({ className }) => className),
    );
    const unknown = named.filter(({ className }) => !known.has(className));
    const violations = unknown.map(({ set, className }) => {
      const path = `${setPath(set)}.machineClass.name`;
      const reason = `There is no machine class ${JSON.stringify(className)}.`;
      const remedy = 'Create it first (quorate machine-class create), or name one that exists.';
      return { ...locate(path), path, code: 'MACHINE_CLASS_UNKNOWN', reason, remedy, missing: className };
    });
    refuse(violations, templateInvalid);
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
      : warnOfAwaited(named, await this.clusters.seenMachines(tx, ids, clusterId), compiled.locate);
  }

  private disabled(compiled: CompiledTemplate): Violation {
    return {
      ...compiled.locate('ControlPlane.managed'),
      path: 'ControlPlane.managed',
      code: 'MANAGED_CONTROL_PLANES_DISABLED',
      reason: 'Managed control planes are off in this installation.',
      remedy:
        'Give ControlPlane machines or a machineClass of your own, or ask the operator to turn them on.',
    };
  }

  /** Gives the same error for a provider that does not exist and for a hidden one. */
  private async unknownProvider(compiled: CompiledTemplate): Promise<Violation | undefined> {
    const { source } = compiled.spec.controlPlane;
    const aliases = await this.catalogue.aliases();
    if (source.kind !== 'managed' || aliases.includes(source.provider)) {
      return undefined;
    }
    const path = 'ControlPlane.managed.provider';
    return {
      ...compiled.locate(path),
      path,
      code: 'PROVIDER_UNKNOWN',
      reason: `There is no provider ${JSON.stringify(source.provider)} for managed control planes.`,
      remedy:
        aliases.length === 0
          ? 'This installation offers none yet: ask its operator.'
          : `Choose one of: ${aliases.join(', ')}.`,
    };
  }
}

function refuseWrongManifests({ spec, locate }: CompiledTemplate): void {
  const violations = spec.manifests.flatMap(({ name, content }, index) => {
    const path = `Cluster.kubernetes.manifests[${index}]`;
    return readManifest(content).faults.map(({ line, code, reason, remedy }) => ({
      ...locate(path),
      path,
      code,
      reason: `manifest ${name}${line === undefined ? '' : `, line ${line} of it`}: ${reason}`,
      remedy,
    }));
  });
  refuse(violations, templateInvalid);
}

async function refuseWrongSelectors({ spec, locate }: CompiledTemplate): Promise<void> {
  const violations: Violation[] = [];
  for (const { machineId, installDiskSelector: selector } of spec.machines) {
    const fault = selector === undefined ? undefined : await findSelectorFault(selector);
    if (fault !== undefined) {
      const path = `Machine[${machineId}].install.diskSelector`;
      const reason = `this is no expression that chooses a disk: ${fault}`;
      const remedy = 'Write one that is true or false of a disk, such as disk.transport == "nvme".';
      violations.push({ ...locate(path), path, code: 'DISK_SELECTOR', reason, remedy });
    }
  }
  refuse(violations, templateInvalid);
}

/** Reports template fields that are not supported, so that they are not silently ignored. */
function judged(compiled: CompiledTemplate, judge: (spec: ClusterSpec) => FieldVerdict): CompiledTemplate {
  const { violations, warnings } = judge(compiled.spec);
  const placed = (found: readonly Violation[]): Violation[] =>
    found.map((v) => ({ ...compiled.locate(v.path), ...v }));
  refuse(placed(violations), templateInvalid);
  return { ...compiled, warnings: [...compiled.warnings, ...placed(warnings)] };
}

function refuse(
  violations: readonly Violation[],
  toError: (violations: readonly Violation[]) => DomainError,
): void {
  if (violations.length > 0) {
    throw toError(violations);
  }
}

const templateInvalid = (violations: readonly Violation[]): DomainError =>
  new DomainError('invalid', 'TEMPLATE_INVALID', 'the template was refused; nothing was changed', {
    violations,
  });

const changeRefused = (violations: readonly Violation[]): DomainError =>
  new DomainError('refused', 'CHANGE_REFUSED', 'the change was refused; nothing was changed', { violations });

const wantedMachines = (spec: ClusterSpec): number =>
  listMachineSets(spec)
    .filter(({ sourceKind }) => sourceKind !== 'managed')
    .reduce((sum, { replicas }) => sum + replicas, 0);
