/** Simulated backups, which are slow and record only their last revision. */
import type { Row } from '../database/match-row';
import type { MemoryDatabase } from '../database/memory-database';
import { compareVersions } from '../../../src/domain/versions/parse-version';
import type { RestoreTools } from '../../../src/reconcile/cluster/step-tools';
import type { ConfiguredTarget } from '../../../src/reconcile/ports/talos-machines';
import { DomainError } from '../../../src/domain/shared/errors';
import type { Clock } from './clock';
import type { DataCenter } from './data-center';
import type { Machine } from './machine';
import { identityIn, identityOf } from './world-secrets';
import type { Etcd, Member } from './etcd';
import type { MachineKubernetes } from '../../../src/domain/planner/model/stored/machine-upgrade';
import { backupOf } from '../../../src/database/statements/cluster-views';
import { survivorOf } from '../../../src/domain/planner/observe/etcd/backup-survivor';

const EVERY_MS = 5 * 60_000;

interface Backup {
  readonly id: string;
  readonly clusterId: string;
  readonly revision: number;
  /** The backup before it in the same history. */
  readonly parent: Backup | undefined;
}

export class Backups {
  private readonly kept: Backup[] = [];
  /** By cluster, the latest backup of the history that its etcd continues. */
  private readonly tips = new Map<string, Backup>();
  private readonly takenAt = new Map<string, number>();
  /** By cluster, until when the store refuses to write its backups. */
  readonly fullUntil = new Map<string, number>();
  /** By cluster, until when the store refuses to read its backups. */
  readonly unreadableUntil = new Map<string, number>();
  private readonly uploads = new Map<Machine, Backup>();

  constructor(
    private readonly clock: Clock,
    private readonly center: DataCenter,
    private readonly database: MemoryDatabase,
  ) {}

  start(): void {
    this.clock.after(EVERY_MS, () => {
      const due = this.database.table('cluster').rows.filter((row) => !this.isHeldBack(row['id'] as string));
      due.forEach((row) =>
        this.clock.now < (this.fullUntil.get(row['id'] as string) ?? 0) ? this.fail(row) : this.take(row),
      );
      this.start();
    });
  }

  newestOf(clusterId: string): Backup | undefined {
    return this.tips.get(clusterId);
  }

  revisionOf(id: string): number {
    return this.find(id).revision;
  }

  /** Claims the cluster's schedule for a slow backup, unless etcd maintenance has the claim. */
  runUntil(
    cluster: { readonly clusterId: string; readonly tenantId: string; readonly clusterName: string },
    until: number,
  ): void {
    const { clusterId } = cluster;
    const schedules = this.database.table('backupSchedule');
    if (schedules.find({ where: { clusterId } }).length === 0) {
      schedules.insert(cluster);
    }
    if (!this.isHeldBack(clusterId)) {
      schedules.change({ clusterId }, { startedAt: new Date(this.clock.now), claimedUntil: new Date(until) });
    }
  }

  wasTakenSince(clusterId: string, time: number): boolean {
    return (this.takenAt.get(clusterId) ?? 0) >= time;
  }

  /** Notes that a machine has restored its snapshot. @returns whether that was from an abandoned history. */
  restored(machine: Machine): boolean {
    const backup = this.uploads.get(machine);
    let ancestor = this.tips.get(machine.clusterId);
    while (ancestor !== undefined && ancestor !== backup) {
      ancestor = ancestor.parent;
    }
    if (backup !== undefined && machine.memberId !== undefined) {
      this.tips.set(machine.clusterId, backup);
    }
    return ancestor !== backup;
  }

  /** What a worker restores with. */
  get tools(): NonNullable<RestoreTools['backups']> {
    const open = ({ id, clusterId }: { id: string; clusterId: string }): string => {
      if (this.clock.now < (this.unreadableUntil.get(clusterId) ?? 0)) {
        throw new DomainError('refused', 'BUCKET_FAILED', 'the bucket is unreachable');
      }
      return this.find(id).id;
    };
    const archive = {
      verify: async (name: { id: string; clusterId: string }) => open(name),
      read: async function* (name: { id: string; clusterId: string }) {
        yield Buffer.from(open(name));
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

  private kubernetesVersionOf(clusterId: string): string {
    const machines = this.database.table('machine').find({ where: { clusterId } });
    const versions = machines.flatMap(
      (row) => (row['kubernetes'] as MachineKubernetes | null)?.versions.apiServer ?? [],
    );
    return versions.sort(compareVersions).at(-1) ?? '';
  }

  private isHeldBack(clusterId: string): boolean {
    const where = { clusterId, startedAt: null, claimedUntil: { gt: new Date(this.clock.now) } };
    return this.database.table('backupSchedule').find({ where }).length > 0;
  }

  private take(row: Row): void {
    const clusterId = row['id'] as string;
    const etcd = this.center.etcds.get(identityOf(clusterId));
    const hasBegun = (row['restore'] as { begunAt?: string } | null)?.begunAt !== undefined;
    const revision = etcd?.isAvailable === true ? etcd.revision : this.survivorOf(row, etcd)?.revision;
    if (revision !== undefined && !hasBegun && row['teardownStartedAt'] === null) {
      const id = `00000000-0000-7000-9000-${String(this.kept.length).padStart(12, '0')}`;
      const taken = { id, clusterId, revision, parent: this.tips.get(clusterId) };
      this.kept.push(taken);
      this.tips.set(clusterId, taken);
      this.takenAt.set(clusterId, this.clock.now);
      const newest = { id, takenAt: new Date(this.clock.now) };
      this.database.table('etcdBackup').insert({
        ...newest,
        clusterId,
        tenantId: row['tenantId'],
        clusterName: row['name'],
        verifiedAt: newest.takenAt,
        reason: 'schedule',
        snapshotBytes: 0n,
        storedBytes: 0n,
        sha256: '',
        talosVersion: '',
        kubernetesVersion: this.kubernetesVersionOf(clusterId),
      });
      const { lastFailure: _, ...before } = backupOf({ backup: row['backup'] });
      const backup = { ...before, newest, failures: 0 };
      this.database.table('cluster').change({ id: clusterId }, { backup });
    } else if (row['deleteRequestedAt'] !== null && row['backup'] !== null) {
      const backup = { ...(row['backup'] as object), failures: 1 };
      this.database.table('cluster').change({ id: clusterId }, { backup });
    }
  }

  private fail(row: Row): void {
    const before = backupOf({ backup: row['backup'] });
    const at = new Date(this.clock.now);
    const lastFailure = { at, message: 'the backup store is full' };
    const backup = { ...before, failures: before.failures + 1, lastFailure, failedAt: at };
    this.database.table('cluster').change({ id: row['id'] }, { backup });
  }

  /** etcd gives a snapshot without a leader, and so does a learner. */
  private survivorOf(row: Row, etcd: Etcd | undefined): Member | undefined {
    const machineId = survivorOf(backupOf({ backup: row['backup'] }), new Date(this.clock.now));
    const machine = this.center.machines.find(({ id }) => id === machineId);
    return machine?.answersPlatform === true
      ? etcd?.members.find(({ id }) => id === machine.memberId)
      : undefined;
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
    if (!waits || machine.config?.identity !== identityIn(secrets)) {
      throw new DomainError('unavailable', 'MACHINE_UNAVAILABLE', 'its etcd does not wait for a snapshot');
    }
    machine.snapshot = backup.revision;
    this.uploads.set(machine, backup);
  }
}
