import { Injectable, Logger } from '@nestjs/common';
import { CommandBus } from '@nestjs/cqrs';
import { asStaff } from '../../domain/access/staff-actor';
import type { MemberChange, MemberCluster } from '../../domain/fleet-upgrades/fleet-member';
import {
  hasVersions,
  planFleetUpgrade,
  type FleetUpgradePlan,
} from '../../domain/fleet-upgrades/plan-fleet-upgrade';
import { describePlan, earliestStart } from '../../domain/maintenance/upgrade-start';
import { DomainError } from '../../domain/shared/errors';
import { MoveControlPlane } from '../clusters/commands/move.command';
import { RestoreCluster } from '../clusters/commands/restore-cluster.command';
import { FreezeRepository } from '../freeze/freeze.repository';
import { MaintenanceNotices } from '../maintenance/maintenance-notices';
import { PatchUpgrades } from '../maintenance/patch-upgrades';
import { WaitingWork } from '../maintenance/waiting-work';
import type { Invocation } from '../tenancy/invocation';
import { StartUpgrade } from '../upgrades/start-upgrade.command';
import { NO_TERMS, whyRefused } from './choose-clusters';
import { FleetUpgradeRunRepository, type ClaimedFleetUpgrade } from './fleet-upgrade-run.repository';

/** When a claim expires, another replica takes over from the one that crashed. */
const CLAIM_MS = 60_000;

/** An automatic upgrade is open for days, so it is looked at less often while nothing happens. */
const REST_MS = 15_000;
/** Few enough to finish well within the claim. */
const ANNOUNCED_AT_ONCE = 200;

const TRANSIENT: readonly string[] = ['stale', 'limited', 'unavailable'];
/** The route that starts a drain admits only this role. */
const OPERATOR = { role: 'platform-admin', ownTenant: false } as const;
/** The tenant reads it, and the operator's own reason may name a provider. */
const LOSS_REASON = 'the infrastructure of the control plane is lost';
const FAULT = 'could not start the upgrade; see the worker log';

/**
 * Starts cluster upgrades, from one replica at a time, with the same command and rules as a tenant. After a crash it resumes
 * from the clusters' state.
 */
@Injectable()
export class FleetUpgradeRunner {
  private readonly logger = new Logger(FleetUpgradeRunner.name);

  constructor(
    private readonly commands: CommandBus,
    private readonly repository: FleetUpgradeRunRepository,
    private readonly freezes: FreezeRepository,
    private readonly patches: PatchUpgrades,
    private readonly notices: MaintenanceNotices,
    private readonly waitingWork: WaitingWork,
  ) {}

  async poll(now: Date, signal?: AbortSignal): Promise<void> {
    const done: string[] = [];
    while (signal?.aborted !== true) {
      const run = await this.repository.claim(now, new Date(now.getTime() + CLAIM_MS), done);
      if (run === undefined) {
        return;
      }
      done.push(run.id);
      const isPatch = run.automatic === true && run.platformConfigId === undefined;
      await this.advance(isPatch ? await this.patches.markNotDue(run) : run, now, signal);
    }
  }

  private async advance(run: ClaimedFleetUpgrade, now: Date, signal?: AbortSignal): Promise<void> {
    const isFrozen = (await this.freezes.current()) !== undefined;
    const plan = planFleetUpgrade({ ...run, isFrozen }, now);
    if (run.drain?.isLost !== true) {
      await this.announce(run, plan, now);
    }
    const begun = await this.begin(run, plan.begin, now, signal);
    const others = plan.changes.filter((c) => !begun.some(({ clusterId }) => clusterId === c.clusterId));
    const changes = [...others, ...begun];
    const isIdle = run.automatic === true && changes.length === 0;
    await this.repository.record(
      run,
      { ...plan, changes },
      now,
      isIdle ? new Date(now.getTime() + REST_MS) : undefined,
    );
  }

  /** Tells the tenants of waiting clusters what is planned. After a crash, one may be told twice. */
  private async announce(
    run: ClaimedFleetUpgrade,
    { state, changes, begin }: FleetUpgradePlan,
    now: Date,
  ): Promise<void> {
    const left = new Set(changes.filter((one) => one.state !== 'Waiting').map(({ clusterId }) => clusterId));
    const waiting = new Map(
      run.members.filter((m) => m.state === 'Waiting').map((m) => [m.clusterId, m.cluster]),
    );
    const ids = run.unannounced
      .filter((id) => state === 'Running' && waiting.has(id) && !left.has(id))
      .filter((id, index) => index < ANNOUNCED_AT_ONCE || begin.includes(id));
    if (ids.length > 0) {
      for (const { tenantId, clusterId } of await this.repository.locate(ids)) {
        const start = earliestStart(run, waiting.get(clusterId)?.timing ?? {}, now);
        await this.notices.post(tenantId, clusterId, 'UpgradePlanned', describePlan(run, start, now));
      }
      await this.repository.markAnnounced(run.id, ids);
    }
  }

  private async begin(
    run: ClaimedFleetUpgrade,
    clusterIds: readonly string[],
    now: Date,
    signal?: AbortSignal,
  ): Promise<MemberChange[]> {
    if (run.platformConfigId !== undefined) {
      // Recording this state gives the cluster the config.
      return clusterIds.map((clusterId) => ({ clusterId, state: 'Upgrading', message: '' }));
    }
    const changes: MemberChange[] = [];
    for (const { clusterId, tenantId, tenant, cluster } of await this.repository.locate(clusterIds)) {
      if (signal?.aborted === true) {
        break;
      }
      // The tenant's audit log shows the operator.
      const invocation = { tenantId, actor: asStaff(run.by), requestId: run.id };
      try {
        const current = run.members.find((member) => member.clusterId === clusterId)?.cluster;
        await this.repository.markBegun(run.id, clusterId, now);
        await this.start(run, invocation, { cluster, tenant }, current);
        changes.push({ clusterId, state: 'Upgrading', message: '' });
      } catch (error) {
        if (error instanceof DomainError) {
          // The outage of a lost site's cluster may not be confirmed yet.
          const mayPass = TRANSIENT.includes(error.kind) || run.drain?.isLost === true;
          const state = mayPass ? 'Waiting' : 'Skipped';
          changes.push({ clusterId, state, message: whyRefused(error) });
          if (state === 'Skipped') {
            // The refusal of a move can name a provider.
            const message =
              run.drain === undefined
                ? `the planned upgrade did not start: ${whyRefused(error)}`
                : 'the planned maintenance does not take place';
            await this.notices.post(tenantId, clusterId, 'UpgradeSkipped', message);
          }
        } else {
          // Skip this cluster: throwing would block all others on every run.
          this.logger.error(`cannot upgrade cluster ${cluster} (${clusterId}): ${String(error)}`);
          changes.push({ clusterId, state: 'Skipped', message: FAULT });
        }
      }
    }
    return changes;
  }

  private start(
    run: ClaimedFleetUpgrade,
    invocation: Invocation,
    target: { readonly tenant: string; readonly cluster: string },
    current: MemberCluster | undefined,
  ): Promise<unknown> {
    const { drain, reason } = run;
    const isImmediate = run.overridesWindow === true;
    const { cluster } = target;
    if (drain?.isLost === true) {
      const input = { backup: current?.newestBackupId ?? '', reason: LOSS_REASON };
      return this.commands.execute(new RestoreCluster(invocation, OPERATOR, run.tenantId, target, input));
    }
    if (drain !== undefined) {
      const request = { cluster, to: drain.to, reason, overrideWindow: isImmediate, isDryRun: false };
      return this.commands.execute(new MoveControlPlane(invocation, OPERATOR, run.tenantId, request));
    }
    const overrideReason = isImmediate ? reason : undefined;
    const platform = { isPatch: run.automatic === true, isImmediate, overrideReason };
    return current !== undefined && hasVersions(run, current)
      ? this.waitingWork.overrideWindow(invocation, cluster, reason)
      : this.commands.execute(new StartUpgrade(invocation, cluster, run, { ...NO_TERMS, platform }));
  }
}
