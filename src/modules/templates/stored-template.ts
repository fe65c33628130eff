import { Injectable } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { requireRemovable } from '../../domain/clusters/worker-pools';
import type { SizeTier } from '../../domain/sizes/size-tiers';
import { editorOf } from '../../domain/templates/writers/writer';
import { ClusterRepository } from '../clusters/cluster.repository';
import { ClusterMachineRepository } from '../clusters/machines/cluster-machine.repository';
import { existing } from '../clusters/existing-cluster';
import { SizeRepository } from '../sizes/size.repository';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { SyncTemplate, type SyncedTemplate, type SyncTerms } from './commands/sync-template.command';
import type { ChangeTerms, TemplateSource } from './ports/template-compiler';
import { TemplateRunner } from './ports/template-runner';
import type { SyncPreview } from './preview-sync';
import { PreviewTemplate } from './queries/preview-template.query';
import { DomainError } from '../../domain/shared/errors';
import type { NamedInput } from '../../domain/shared/name-inputs';
import { previewInRequestTerms, syncInRequestTerms } from './in-request-terms';

/** Edits a cluster spec. Throws DomainError if the change is not possible. */
export interface Revision {
  (spec: ClusterSpec, sizes: readonly SizeTier[]): ClusterSpec;
  /** The edit names a size explicitly; see `chooseSize`. */
  readonly isResize?: boolean;
  /** The edit names the sizes of pools explicitly. */
  readonly isScaling?: boolean;
  /** The request's fields, which errors then name. */
  readonly inputs?: readonly NamedInput[];
  /** The workers that the user chose for removal, by name. */
  readonly removeFirst?: readonly string[] | undefined;
}

/** Each conflict means that another edit has succeeded, so this many can run at once. */
const MAX_ATTEMPTS = 10;

/** Applies scaling and upgrades by editing the cluster's stored template and syncing it, so all changes take one path. */
@Injectable()
export class StoredTemplate {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly machines: ClusterMachineRepository,
    private readonly sizes: SizeRepository,
    private readonly runner: TemplateRunner,
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  /** An edit that meets another is made again, unless a user's preview or the platform's choice rests on the former spec. */
  async sync(
    invocation: Invocation,
    name: string,
    revise: Revision,
    terms: SyncTerms,
  ): Promise<SyncedTemplate> {
    const mayRepeat = terms.previewToken === undefined && terms.platform === undefined;
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await syncInRequestTerms(revise.inputs ?? [], this.syncOnce(invocation, name, revise, terms));
      } catch (error) {
        const isStale = error instanceof DomainError && error.code === 'PREVIEW_STALE';
        if (!isStale || !mayRepeat || attempt === MAX_ATTEMPTS) {
          throw error;
        }
      }
    }
  }

  private async syncOnce(
    invocation: Invocation,
    name: string,
    revise: Revision,
    terms: SyncTerms,
  ): Promise<SyncedTemplate> {
    const source = await this.revised(invocation.tenantId, name, revise);
    const writer = editorOf(invocation.writer);
    return this.commands.execute(new SyncTemplate({ ...invocation, writer }, source, terms));
  }

  async preview(tenantId: string, name: string, revise: Revision, terms: ChangeTerms): Promise<SyncPreview> {
    const source = await this.revised(tenantId, name, revise);
    const query = new PreviewTemplate(tenantId, source, { ...terms, writer: editorOf(terms.writer) });
    return previewInRequestTerms(revise.inputs ?? [], this.queries.execute(query));
  }

  private async revised(tenantId: string, name: string, revise: Revision): Promise<TemplateSource> {
    const cluster = await this.work.run(tenantId, async (tx) =>
      existing(await this.clusters.find(tx, name), name),
    );
    const spec = revise(cluster.spec, await this.sizes.list());
    const { removeFirst } = revise;
    if (removeFirst !== undefined) {
      const page = { size: 10_000, after: undefined };
      const { items } = await this.work.run(tenantId, (tx) => this.machines.list(tx, cluster.id, page));
      requireRemovable(spec, items, removeFirst);
    }
    const { template, files } = await this.runner.run(tenantId, 'print', {
      spec,
      written: cluster.templateText,
    });
    const versions = { talosVersion: spec.talosVersion, kubernetesVersion: spec.kubernetesVersion };
    return {
      template,
      files,
      fileName: `template of ${name}`,
      isResize: revise.isResize === true,
      isScaling: revise.isScaling === true,
      basis: { id: cluster.id, generation: cluster.generation },
      removeFirst,
      versions,
    };
  }
}
