import { Injectable } from '@nestjs/common';
import { listNewlyHeld } from '../../domain/fleet-upgrades/apply-order';
import { describeChangeOf } from '../../domain/fleet-upgrades/order-wait';
import type { MemberChange } from '../../domain/fleet-upgrades/fleet-member';
import type { FleetUpgradePlan } from '../../domain/fleet-upgrades/plan-fleet-upgrade';
import { rulesOf } from '../../domain/fleet-upgrades/rollout-rules';
import { listCancelled, listLeftOut } from '../../domain/fleet-upgrades/skip-notices';
import { MaintenanceNotices, type RolloutEvent } from '../maintenance/maintenance-notices';
import { FleetUpgradeRunRepository, type ClaimedFleetUpgrade } from './fleet-upgrade-run.repository';

/** Few enough to finish well within the claim. */
const ANNOUNCED_AT_ONCE = 200;

/** Tells tenants what a rollout does to their clusters. After a crash, one may be told twice. */
@Injectable()
export class RolloutNotices {
  constructor(
    private readonly repository: FleetUpgradeRunRepository,
    private readonly notices: MaintenanceNotices,
  ) {}

  /** Tells each tenant once that its cluster is planned, or that it is left out. Returns the clusters that are still untold. */
  async announce(run: ClaimedFleetUpgrade, plan: FleetUpgradePlan, now: Date): Promise<readonly string[]> {
    const { notices, earliestStart } = rulesOf(run.rollout);
    if (notices === undefined) {
      return run.unannounced;
    }
    const left = new Set(plan.changes.filter(({ state }) => state !== 'Waiting').map((one) => one.clusterId));
    const untold = new Set(run.unannounced);
    const planned = run.members
      .filter(({ state }) => plan.state === 'Running' && state === 'Waiting')
      .filter(({ clusterId }) => untold.has(clusterId) && !left.has(clusterId))
      .filter(({ clusterId }, index) => index < ANNOUNCED_AT_ONCE || plan.begin.includes(clusterId))
      .map(({ clusterId, cluster }): Notice => {
        return [clusterId, notices.planned(earliestStart(cluster?.timing ?? {}, now), now)];
      });
    const leftOut = listLeftOut(run.members, run.unannounced)
      .filter((_, index) => index < ANNOUNCED_AT_ONCE || plan.isOver)
      .map((skip): Notice => [skip.clusterId, notices.leftOut(skip)]);
    await this.post(run, 'UpgradePlanned', planned);
    await this.post(run, 'UpgradeSkipped', leftOut);
    const told = new Set([...planned, ...leftOut].map(([clusterId]) => clusterId));
    if (told.size > 0) {
      await this.repository.markAnnounced(run.id, [...told]);
    }
    return run.unannounced.filter((clusterId) => !told.has(clusterId));
  }

  /** Tells the tenants who expect the change that `changes` skips their cluster. */
  async cancel(run: ClaimedFleetUpgrade, changes: readonly MemberChange[]): Promise<void> {
    const { notices } = rulesOf(run.rollout);
    if (notices !== undefined) {
      const cancelled = listCancelled(run.members, run.unannounced, changes);
      await this.post(
        run,
        'UpgradeSkipped',
        cancelled.map((skip) => [skip.clusterId, notices.skipped(skip)]),
      );
    }
  }

  /** The event names no other cluster, because its readers may have a role on this one alone. */
  reportHolds(run: ClaimedFleetUpgrade, changes: readonly MemberChange[]): Promise<void> {
    const message = `${describeChangeOf(run.rollout)} is held, because it failed or was taken back on an earlier cluster`;
    const held = listNewlyHeld(run.members, changes);
    return this.post(
      run,
      'UpgradeHeld',
      held.map((clusterId) => [clusterId, message]),
    );
  }

  private async post(
    { rollout }: ClaimedFleetUpgrade,
    reason: RolloutEvent,
    notices: readonly Notice[],
  ): Promise<void> {
    const messages = new Map(notices);
    const clusters = notices.length === 0 ? [] : await this.repository.locate([...messages.keys()]);
    for (const { tenantId, clusterId } of clusters) {
      await this.notices.post(tenantId, clusterId, reason, rollout.kind, messages.get(clusterId) ?? '');
    }
  }
}

type Notice = readonly [clusterId: string, message: string];
