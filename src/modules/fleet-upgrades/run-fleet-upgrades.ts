import { Injectable, Logger } from '@nestjs/common';
import { CommandBus } from '@nestjs/cqrs';
import { asStaff } from '../../domain/access/staff-actor';
import type { MemberChange } from '../../domain/fleet-upgrades/fleet-member';
import { planFleetUpgrade } from '../../domain/fleet-upgrades/plan-fleet-upgrade';
import { rulesOf, type ClusterStart } from '../../domain/fleet-upgrades/rollout-rules';
import { DomainError } from '../../domain/shared/errors';
import { ConvertControlPlane } from '../moves/convert.command';
import { MoveTargets } from '../moves/move-targets';
import { MoveControlPlane } from '../moves/move.command';
import { RestoreCluster } from '../clusters/commands/restore-cluster.command';
import { FreezeRepository } from '../freeze/freeze.repository';
import { PatchUpgrades } from '../maintenance/patch-upgrades';
import { WaitingWork } from '../maintenance/waiting-work';
import type { Invocation } from '../../platform/http/invocation';
import { StartUpgrade } from '../upgrades/start-upgrade.command';
import { skipFor } from './choose-upgrades';
import { FleetUpgradeRunRepository, type ClaimedFleetUpgrade } from './fleet-upgrade-run.repository';
import { RolloutNotices } from './rollout-notices';
import { NO_TERMS } from '../../domain/fleet-upgrades/version-changes';

/** When a claim expires, another replica takes over from the one that crashed. */
const CLAIM_MS = 60_000;

/** The pause of an idle rollout whose kind rests. */
const REST_MS = 15_000;

/** The routes that start a drain or a conversion admit only this role. */
const OPERATOR = { role: 'platform-admin', ownTenant: false } as const;
const FAULT = 'could not start the upgrade; see the worker log';

/**
 * Advances the open rollouts, each from one replica at a time. It changes a cluster with the same commands and rules as a
 * person does. After a crash it resumes from the clusters' state.
 */
@Injectable()
export class FleetUpgradeRunner {
  private readonly logger = new Logger(FleetUpgradeRunner.name);

  constructor(
    private readonly commands: CommandBus,
    private readonly repository: FleetUpgradeRunRepository,
    private readonly freezes: FreezeRepository,
    private readonly patches: PatchUpgrades,
    private readonly notices: RolloutNotices,
    private readonly waitingWork: WaitingWork,
    private readonly targets: MoveTargets,
  ) {}

  async poll(now: Date, signal?: AbortSignal): Promise<void> {
    const done: string[] = [];
    while (signal?.aborted !== true) {
      const run = await this.repository.claim(now, new Date(now.getTime() + CLAIM_MS), done);
      if (run === undefined) {
        return;
      }
      done.push(run.id);
      const { rollout } = run;
      const members =
        rollout.kind === 'patch' ? await this.patches.markNotDue(rollout.versions, run.members) : run.members;
      await this.advance({ ...run, members }, now, signal);
    }
  }

  private async advance(run: ClaimedFleetUpgrade, now: Date, signal?: AbortSignal): Promise<void> {
    const isFrozen = (await this.freezes.current()) !== undefined;
    const plan = planFleetUpgrade({ ...run, isFrozen }, now);
    const unannounced = await this.notices.announce(run, plan, now);
    const begun = await this.begin(run, plan.begin, now, signal);
    const others = plan.changes.filter((c) => !begun.some(({ clusterId }) => clusterId === c.clusterId));
    const changes = [...others, ...begun];
    await this.notices.cancel({ ...run, unannounced }, changes);
    await this.notices.reportHolds(run, changes);
    const isIdle = rulesOf(run.rollout).restsWhenIdle && changes.length === 0;
    await this.repository.record(
      run,
      { ...plan, changes },
      now,
      isIdle ? new Date(now.getTime() + REST_MS) : undefined,
    );
  }

  private async begin(
    run: ClaimedFleetUpgrade,
    clusterIds: readonly string[],
    now: Date,
    signal?: AbortSignal,
  ): Promise<MemberChange[]> {
    const { start, retries } = rulesOf(run.rollout);
    if (start === undefined) {
      return clusterIds.map((clusterId) => ({ clusterId, state: 'Upgrading', message: '' }));
    }
    const changes: MemberChange[] = [];
    for (const { clusterId, tenantId, cluster } of await this.repository.locate(clusterIds)) {
      if (signal?.aborted === true) {
        break;
      }
      const current = run.members.find((member) => member.clusterId === clusterId)?.cluster;
      if (current === undefined) {
        continue;
      }
      // The tenant's audit log shows the operator.
      const invocation = { tenantId, actor: asStaff(run.by), requestId: run.id };
      try {
        await this.repository.markBegun(run.id, clusterId, now);
        await this.execute(start(current), run, invocation, cluster);
        changes.push({ clusterId, state: 'Upgrading', message: '' });
      } catch (error) {
        if (error instanceof DomainError) {
          const { cause, message } = skipFor(error);
          changes.push({
            clusterId,
            message,
            ...(retries(error) ? { state: 'Waiting' } : { state: 'Skipped', cause }),
          });
        } else {
          // Skip this cluster: throwing would block all others on every run.
          this.logger.error(`cannot upgrade cluster ${cluster} (${clusterId}): ${String(error)}`);
          changes.push({ clusterId, state: 'Skipped', cause: 'InternalError', message: FAULT });
        }
      }
    }
    return changes;
  }

  private async execute(
    start: ClusterStart,
    { tenantId: platformId, reason }: ClaimedFleetUpgrade,
    invocation: Invocation,
    cluster: string,
  ): Promise<unknown> {
    switch (start.type) {
      case 'upgrade': {
        const { versions, isPatch, overridesWindow: isImmediate } = start;
        const platform = { isPatch, isImmediate, overrideReason: isImmediate ? reason : undefined };
        return this.commands.execute(
          new StartUpgrade(invocation, cluster, versions, { ...NO_TERMS, platform }),
        );
      }
      case 'override-window':
        return this.waitingWork.overrideWindow(invocation, cluster, reason);
      case 'move': {
        const request = {
          cluster,
          to: start.to,
          reason,
          overrideWindow: start.overridesWindow,
          isDryRun: false,
        };
        return this.commands.execute(new MoveControlPlane(invocation, OPERATOR, platformId, request));
      }
      case 'convert': {
        const request = { cluster, reason, overridesWindow: start.overridesWindow };
        return this.commands.execute(new ConvertControlPlane(invocation, OPERATOR, request));
      }
      case 'restore': {
        await this.targets.admit(invocation.tenantId, cluster, start.to);
        const input = { backup: start.backupId, reason: start.reason, allowUnprotected: false };
        return this.commands.execute(new RestoreCluster(invocation, OPERATOR, cluster, input));
      }
    }
  }
}
