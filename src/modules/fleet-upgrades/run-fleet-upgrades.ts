import { Injectable, Logger } from '@nestjs/common';
import { CommandBus } from '@nestjs/cqrs';
import { planFleetUpgrade, type MemberChange } from '../../domain/fleet/plan-fleet-upgrade';
import { DomainError } from '../../domain/shared/errors';
import { StartUpgrade } from '../upgrades/commands/start-upgrade.command';
import { FreezeRepository } from '../freeze/freeze.repository';
import { NO_TERMS, whyRefused } from './choose-clusters';
import { FleetUpgradeRunRepository, type ClaimedFleetUpgrade } from './fleet-upgrade-run.repository';

/** When a claim expires, another replica takes over from the one that crashed. */
const CLAIM_MS = 60_000;

const TRANSIENT: readonly string[] = ['stale', 'limited', 'unavailable'];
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
  ) {}

  async poll(now: Date, signal?: AbortSignal): Promise<void> {
    const run = await this.repository.claim(now, new Date(now.getTime() + CLAIM_MS));
    if (run === undefined) {
      return;
    }
    const plan = planFleetUpgrade(run, now);
    const isFrozen = plan.begin.length > 0 && (await this.freezes.current()) !== undefined;
    const begun = isFrozen ? [] : await this.begin(run, plan.begin, signal);
    const others = plan.changes.filter((c) => !begun.some(({ clusterId }) => clusterId === c.clusterId));
    await this.repository.record(run, { ...plan, changes: [...others, ...begun] }, now);
  }

  private async begin(
    run: ClaimedFleetUpgrade,
    clusterIds: readonly string[],
    signal?: AbortSignal,
  ): Promise<MemberChange[]> {
    const changes: MemberChange[] = [];
    for (const { clusterId, tenantId, cluster } of await this.repository.locate(clusterIds)) {
      if (signal?.aborted === true) {
        break;
      }
      // The tenant's audit log shows the operator.
      const invocation = { tenantId, actor: `platform:${run.by.replace(/^token:/, '')}`, requestId: run.id };
      try {
        await this.commands.execute(new StartUpgrade(invocation, cluster, run, NO_TERMS));
        changes.push({ clusterId, state: 'Upgrading', message: '' });
      } catch (error) {
        if (error instanceof DomainError) {
          const state = TRANSIENT.includes(error.kind) ? 'Waiting' : 'Skipped';
          changes.push({ clusterId, state, message: whyRefused(error) });
        } else {
          // Skip this cluster: throwing would block all others on every run.
          this.logger.error(`cannot upgrade cluster ${cluster} (${clusterId}): ${String(error)}`);
          changes.push({ clusterId, state: 'Skipped', message: FAULT });
        }
      }
    }
    return changes;
  }
}
