import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import type { Principal } from '../../domain/access/principal';
import {
  EXPORT_WARNING,
  exportInstructions,
  NO_TEMPLATE_WARNING,
  SERVICE_ADDRESSES_WARNING,
} from '../../domain/exports/export-instructions';
import { exportPatches, type ExportedCluster } from '../../domain/exports/export-patches';
import { BackupContents } from '../backups/backup-contents';
import { BackupLinks, type BackupDownload } from '../backups/backup-links';
import { BackupRepository } from '../backups/backup.repository';
import { fileNameOf } from '../backups/backups.schemas';
import { TemplateRunner } from '../templates/ports/template-runner';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { ExportGate } from '../backups/export-gate';
import { ExportLog } from '../backups/export-log';

export interface ClusterExport {
  readonly snapshot: BackupDownload;
  /** File contents by relative path. */
  readonly files: Readonly<Record<string, string>>;
  readonly warnings: string[];
}

export class ExportBackup extends Command<ClusterExport> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Principal,
    readonly backup: string,
  ) {
    super();
  }
}

@CommandHandler(ExportBackup)
export class ExportBackupHandler implements ICommandHandler<ExportBackup> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly gate: ExportGate,
    private readonly backups: BackupRepository,
    private readonly links: BackupLinks,
    private readonly contents: BackupContents,
    private readonly runner: TemplateRunner,
    private readonly log: ExportLog,
  ) {}

  /** The export is recorded last, so that one that fails notifies nobody, and none is returned without a record. */
  async execute({ invocation, caller, backup: id }: ExportBackup): Promise<ClusterExport> {
    const { tenantId } = invocation;
    const { backup, cluster } = await this.work.run(tenantId, async (tx) => {
      const found = await this.links.find(tx, id);
      await this.gate.admit(tx);
      return { backup: found, cluster: await this.backups.clusterOf(tx, found) };
    });
    const patches = exportPatches(cluster, backup.talosVersion, await this.contents.secretsKey(backup));
    const warnings = [
      EXPORT_WARNING,
      ...(cluster === undefined ? [NO_TEMPLATE_WARNING] : []),
      ...(cluster?.spec.features.serviceAddresses === undefined ? [] : [SERVICE_ADDRESSES_WARNING]),
    ];
    const named = { ...backup, snapshotFile: fileNameOf(backup) };
    const files = {
      'README.md': exportInstructions(named, patches, warnings, new Date()),
      ...patches.files,
      ...(cluster && (await this.templateFiles(tenantId, cluster))),
    };
    return this.work.run(tenantId, async (tx) => {
      const snapshot = await this.links.create(tx, backup, caller);
      await this.log.record(tx, invocation, backup);
      return { snapshot, files, warnings };
    });
  }

  private async templateFiles(tenantId: string, { spec }: ExportedCluster): Promise<Record<string, string>> {
    const { template, files } = await this.runner.run(tenantId, 'print', { spec });
    const all = Object.entries({ 'cluster.yaml': template, ...files });
    return Object.fromEntries(all.map(([path, text]) => [`template/${path}`, text]));
  }
}
