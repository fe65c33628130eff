import { Injectable, Logger } from '@nestjs/common';
import { CommandBus } from '@nestjs/cqrs';
import { asStaff } from '../../domain/access/staff-actor';
import { NO_TERMS } from '../../domain/fleet-upgrades/version-changes';
import { findPlatformReset } from '../../domain/planner/observe/changes/platform-reset';
import { DomainError } from '../../domain/shared/errors';
import { newId } from '../../platform/ids';
import { ClusterInspector } from '../clusters/ports/cluster-inspector';
import { StartUpgrade } from '../upgrades/start-upgrade.command';
import { MaintenanceRepository, type StoppedCluster } from './maintenance.repository';

const TERMS = { ...NO_TERMS, platform: { isPatch: false, isImmediate: false, isReset: true } } as const;

/**
 * Sets a template back to the running Talos release once the platform's upgrade is given up. It reads only the clusters,
 * so it also serves those whose fleet upgrade is paused or over.
 */
@Injectable()
export class UpgradeResets {
  private readonly logger = new Logger(UpgradeResets.name);

  constructor(
    private readonly commands: CommandBus,
    private readonly repository: MaintenanceRepository,
    private readonly inspector: ClusterInspector,
  ) {}

  async run(signal?: AbortSignal): Promise<void> {
    for (const stopped of await this.repository.withStoppedUpgrade()) {
      if (signal?.aborted === true) {
        return;
      }
      // One cluster's error must not block the others. The next run tries it again.
      await this.reset(stopped).catch((error: unknown) => this.report(stopped, error));
    }
  }

  private async reset({ clusterId, tenantId, cluster }: StoppedCluster): Promise<void> {
    const inspected = await this.inspector.inspect(clusterId);
    const versions = inspected && findPlatformReset(inspected.snapshot);
    if (versions !== undefined) {
      const invocation = { tenantId, actor: asStaff('automatic'), requestId: newId() };
      await this.commands.execute(new StartUpgrade(invocation, cluster, versions, TERMS));
    }
  }

  /** A stale error means that someone has changed the cluster meanwhile. */
  private report({ clusterId, cluster }: StoppedCluster, error: unknown): void {
    const known = error instanceof DomainError ? error : undefined;
    if (known?.kind !== 'stale') {
      const why = known === undefined ? String(error) : (known.violations[0] ?? known).code;
      this.logger.warn(`cannot set cluster ${cluster} (${clusterId}) back to its running release: ${why}`);
    }
  }
}
