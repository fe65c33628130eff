/** Simulated backups, which are slow and record only their last revision. */
import type { Row } from '../database/match-row';
import type { MemoryDatabase } from '../database/memory-database';
import type { RestoreTools } from '../../../src/reconcile/cluster/step-tools';
import type { ConfiguredTarget } from '../../../src/reconcile/ports/talos-machines';
import { DomainError } from '../../../src/domain/shared/errors';
import type { Clock } from './clock';
import type { DataCenter } from './data-center';
import { identityOf } from './world-secrets';

const EVERY_MS = 5 * 60_000;

interface Backup {
  readonly id: string;
  readonly clusterId: string;
  readonly revision: number;
}

export class Backups {
  private readonly kept: Backup[] = [];

  constructor(
    private readonly clock: Clock,
    private readonly center: DataCenter,
    private readonly database: MemoryDatabase,
  ) {}

  start(): void {
    this.clock.after(EVERY_MS, () => {
      this.database.table('cluster').rows.forEach((row) => this.take(row));
      this.start();
    });
  }

  newestOf(clusterId: string): Backup | undefined {
    return this.kept.findLast((backup) => backup.clusterId === clusterId);
  }

  /** What a worker restores with. */
  get tools(): NonNullable<RestoreTools['backups']> {
    const archive = {
      verify: async ({ id }: { id: string }) => this.find(id).id,
      read: async function* ({ id }: { id: string }) {
        yield Buffer.from(id);
      },
    };
    const keys = { load: async () => undefined, heritage: async () => undefined };
    const snapshots = {
      upload: async (target: ConfiguredTarget, snapshot: AsyncIterable<Uint8Array>) => {
        for await (const id of snapshot) {
          await this.lay(target, this.find(Buffer.from(id).toString()));
        }
      },
    };
    return { archive, keys, snapshots } as unknown as NonNullable<RestoreTools['backups']>;
  }

  private take(row: Row): void {
    const clusterId = row['id'] as string;
    const etcd = this.center.etcds.get(identityOf(clusterId));
    if (etcd?.isAvailable === true && row['restore'] === null && row['teardownStartedAt'] === null) {
      const id = `backup-${this.kept.length}`;
      this.kept.push({ id, clusterId, revision: etcd.revision });
      const newest = { id, takenAt: new Date(this.clock.now) };
      this.database.table('cluster').change({ id: clusterId }, { backup: { newest, failures: 0 } });
    } else if (row['deleteRequestedAt'] !== null && row['backup'] !== null) {
      const backup = { ...(row['backup'] as object), failures: 1 };
      this.database.table('cluster').change({ id: clusterId }, { backup });
    }
  }

  private find(id: string): Backup {
    const backup = this.kept.find((one) => one.id === id);
    if (backup === undefined) {
      throw new DomainError('not-found', 'BACKUP_MISSING', 'there is no such backup');
    }
    return backup;
  }

  private async lay({ talosEndpoint, secrets }: ConfiguredTarget, backup: Backup): Promise<void> {
    await this.clock.sleep(1_000);
    const machine = this.center.byEndpoint(talosEndpoint);
    const waits = machine?.answersPlatform === true && machine.memberId === undefined;
    if (!waits || machine.config?.identity !== secrets.cluster.id) {
      throw new DomainError('unavailable', 'MACHINE_UNAVAILABLE', 'its etcd does not wait for a snapshot');
    }
    machine.snapshot = backup.revision;
  }
}
