/** Runs the server's job that deletes expired clusters, with a database clock that an incident can step. */
import { TenantUnitOfWork } from '../../../src/database/tenant-unit-of-work';
import { BackupRepository } from '../../../src/modules/backups/backup.repository';
import type { BackupAvailability } from '../../../src/modules/clusters/backup-availability';
import { ClusterDeletions } from '../../../src/modules/clusters/cluster-deletions';
import { ClusterOperations } from '../../../src/modules/clusters/cluster-operations';
import { ClusterRepository } from '../../../src/modules/clusters/cluster.repository';
import { ClusterExpiries } from '../../../src/modules/clusters/expiry/cluster-expiries';
import {
  ExpiryRepository,
  type ExpiringCluster,
} from '../../../src/modules/clusters/expiry/expiry.repository';
import { EventRepository } from '../../../src/modules/events/event.repository';
import { Handlers } from '../universe/handlers';
import type { World } from '../universe/world';

const EVERY_MS = 5_000;

export interface DatabaseClock {
  errorMs: number;
}

/** The job covers only the named cluster, and ends with its lifetime. */
export function runExpiries(world: World, name: string, databaseClock: DatabaseClock): void {
  const { clock, database } = world;
  const handlers = new Handlers(world);
  const now = (): Date => new Date(clock.now + databaseClock.errorMs);
  const list = (): ExpiringCluster[] =>
    database
      .table('cluster')
      .find({ where: { name, deleteRequestedAt: null } })
      .filter(({ expiry }) => expiry !== null)
      .map((row) => ({ ...row, now: now() }) as ExpiringCluster);
  const repository = Object.assign(handlers.get(ExpiryRepository), {
    list: async () => list(),
    surroundings: async () => ({
      isFrozen: database.table('platformFreeze').rows.length > 0,
      isSuspended: false,
      now: now(),
    }),
  });
  const job = new ClusterExpiries(
    handlers.get(TenantUnitOfWork),
    repository,
    handlers.get(ClusterRepository),
    handlers.get(ClusterOperations),
    handlers.get(ClusterDeletions),
    handlers.get(EventRepository),
    handlers.get(BackupRepository),
    { hasStore: async () => true } as BackupAvailability,
  );
  const schedule = (): void => {
    if (list().length > 0) {
      clock.after(EVERY_MS, () => void job.run().then(schedule, fail));
    }
  };
  const fail = (error: unknown): void =>
    world.break(`the expiry job failed: ${String((error as Error).stack)}`);
  schedule();
}
