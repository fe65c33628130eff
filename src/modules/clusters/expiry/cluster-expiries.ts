import { Injectable } from '@nestjs/common';
import { TenantUnitOfWork, type TenantTx } from '../../../database/tenant-unit-of-work';
import { asStaff } from '../../../domain/access/staff-actor';
import { lifetimeOf, type LifetimeColumns } from '../../../domain/clusters/lifetime';
import { isCheckDue, planExpiry, type ExpiryFacts } from '../../../domain/clusters/plan-expiry';
import { areBackupsFailing } from '../../../domain/planner/teardown/needs-deletion-waiver';
import { SECOND_MS } from '../../../domain/shared/units';
import { newId } from '../../../platform/ids';
import { BackupRepository } from '../../backups/backup.repository';
import { EventRepository } from '../../events/event.repository';
import { BackupAvailability } from '../backup-availability';
import { ClusterDeletions } from '../cluster-deletions';
import { ClusterOperations } from '../cluster-operations';
import type { ClusterRow } from '../cluster-rows';
import { ClusterRepository } from '../cluster.repository';
import { ExpiryRepository, type ExpiringCluster, type ExpirySurroundings } from './expiry.repository';

/** A run leaves the rest to the next one, in which every tenant has a turn again. */
const LONGEST_RUN_MS = 10 * SECOND_MS;

/** The job that carries out `planExpiry`. It decides under the cluster's lock, so any number of workers may run it. */
@Injectable()
export class ClusterExpiries {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly repository: ExpiryRepository,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly deletions: ClusterDeletions,
    private readonly events: EventRepository,
    private readonly backups: BackupRepository,
    private readonly availability: BackupAvailability,
  ) {}

  /** One cluster's error blocks no other. The first is thrown at the end, so that the job shows as failing. */
  async run(signal?: AbortSignal): Promise<void> {
    const due = (await this.repository.list()).filter(({ expiry, now }) => isCheckDue(expiry, now));
    if (due.length === 0) {
      return;
    }
    const hasBackupStore = await this.availability.hasStore();
    const errors: unknown[] = [];
    const until = performance.now() + LONGEST_RUN_MS;
    for (const { tenantId, name } of alternateTenants(due)) {
      if (signal?.aborted === true || performance.now() > until) {
        break;
      }
      await this.work
        .run(tenantId, (tx) => this.check(tx, name, hasBackupStore))
        .catch((error: unknown) => errors.push(error));
    }
    if (errors.length > 0) {
      throw errors[0];
    }
  }

  private async check(tx: TenantTx, name: string, hasBackupStore: boolean): Promise<void> {
    const cluster = await this.clusters.lock(tx, name);
    const lifetime = cluster && lifetimeOf(cluster);
    if (cluster === undefined || lifetime === undefined || cluster.deleteRequestedAt !== null) {
      return;
    }
    const surroundings = await this.repository.surroundings(tx);
    const plan = planExpiry({
      name,
      lifetime,
      isInTemplate: cluster.spec.ttlSeconds !== undefined,
      hold: holdOf(cluster, surroundings),
      backups: backupsOf(cluster, hasBackupStore),
      now: surroundings.now,
    });
    await this.store(tx, cluster, plan.lifetime);
    if (plan.event !== undefined) {
      await this.events.record(tx, cluster.id, plan.event);
    }
    if (plan.action === 'back-up') {
      await this.backups.ask(tx, cluster, new Date());
    }
    if (plan.action === 'delete') {
      const invocation = { tenantId: tx.tenantId, actor: asStaff('expiry'), requestId: newId() };
      await this.deletions.start(tx, invocation, cluster, false);
    }
  }

  private async store(tx: TenantTx, cluster: ClusterRow, lifetime: LifetimeColumns): Promise<void> {
    const { expiresAt, expiry } = lifetime;
    const looksTheSame =
      expiresAt?.getTime() === cluster.expiresAt?.getTime() && expiry?.blocker === cluster.expiry?.blocker;
    if (expiry !== null && looksTheSame) {
      await this.repository.recordCheck(tx, cluster.id, expiry);
    } else {
      await this.clusters.setLifetime(tx, cluster.id, lifetime);
      await this.operations.announce(tx, cluster.id);
    }
  }
}

/** A late check moves a cluster's end, so one tenant's many clusters must not come before another's few. */
function alternateTenants(clusters: readonly ExpiringCluster[]): ExpiringCluster[] {
  const counts = new Map<string, number>();
  const turns = clusters.map((cluster) => {
    const turn = counts.get(cluster.tenantId) ?? 0;
    counts.set(cluster.tenantId, turn + 1);
    return { cluster, turn };
  });
  return turns.sort((a, b) => a.turn - b.turn).map(({ cluster }) => cluster);
}

function holdOf(
  { pause, recovery, restore }: ClusterRow,
  { isFrozen, isSuspended }: ExpirySurroundings,
): ExpiryFacts['hold'] {
  const holds = [
    ['PlatformRestored', Boolean(recovery)],
    ['Paused', pause !== null],
    ['Suspended', isSuspended],
    ['Frozen', isFrozen],
    ['Restoring', restore !== null],
  ] as const;
  return holds.find(([, isInForce]) => isInForce)?.[0];
}

function backupsOf(cluster: ClusterRow, hasBackupStore: boolean): ExpiryFacts['backups'] {
  const { spec, bootstrappedAt, backup } = cluster;
  return hasBackupStore && spec.features.backupIntervalSeconds > 0 && bootstrappedAt !== null
    ? { newestAt: backup?.newest?.takenAt ?? null, areFailing: areBackupsFailing(cluster) }
    : undefined;
}
