/** Checks that a cluster does not expire wrongly. It goes by the run's true time, and not by the job's records. */
import { EXPIRY_EVENTS } from '../../../src/domain/clusters/plan-expiry';
import type { Row } from '../database/match-row';
import type { World } from '../universe/world';

export class ExpiryWatch {
  private promisedEnd = 0;
  private noticeMs = 0;
  private disturbedAt = 0;
  private notifiedAt = -1;
  private notices = 0;
  private isOver = false;

  constructor(
    private readonly world: World,
    private readonly name: string,
  ) {
    world.onCommit.push(() => this.check());
  }

  /** The tenant was told that the cluster lives this long from now. */
  promise(ms: number): void {
    this.promisedEnd = this.world.clock.now + ms;
    this.noticeMs = ms / 4;
  }

  /** Something has happened after which the tenant needs a full notice again. */
  disturb(): void {
    this.disturbedAt = this.world.clock.now;
  }

  private check(): void {
    const { clock, database } = this.world;
    const cluster = this.world.clusterNamed(this.name);
    if (cluster === undefined || this.isOver) {
      return;
    }
    const isHeld =
      cluster['pause'] !== null ||
      cluster['recovery'] !== null ||
      database.table('platformFreeze').rows.length > 0;
    if (isHeld) {
      this.disturb();
    }
    const notices = this.count(cluster, EXPIRY_EVENTS.notice);
    if (notices > this.notices) {
      this.notices = notices;
      this.notifiedAt = clock.now;
    }
    this.isOver = cluster['deleteRequestedAt'] !== null;
    const fault = this.count(cluster, EXPIRY_EVENTS.expired) > 0 ? this.findFault(cluster) : undefined;
    if (fault !== undefined) {
      this.world.break(`expiresRightly: ${this.name} was deleted ${fault}`);
    }
  }

  private findFault(cluster: Row): string | undefined {
    const { clock, database } = this.world;
    if (clock.now < this.promisedEnd) {
      return 'before the end of its lifetime';
    }
    if (this.notifiedAt < this.disturbedAt || clock.now - this.notifiedAt < this.noticeMs) {
      return 'without a full notice after its last hold, clock step or restore';
    }
    const backups = database.table('etcdBackup').find({ where: { clusterId: cluster['id'] } });
    const isSaved = backups.some(({ takenAt }) => (takenAt as Date).getTime() >= this.promisedEnd);
    return isSaved || cluster['bootstrappedAt'] === null ? undefined : 'without a final backup';
  }

  private count({ id: clusterId }: Row, reason: string): number {
    const events = this.world.database.table('event').find({ where: { clusterId, reason } });
    return events.reduce((sum, { count }) => sum + (count as number), 0);
  }
}
