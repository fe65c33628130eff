import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { ClusterOperations } from '../clusters/cluster-operations';
import type { ClusterRow, StoredUpgradeHold } from '../clusters/cluster-rows';
import { ClusterRepository } from '../clusters/cluster.repository';
import { refuse, refuseUpgradeHold } from '../clusters/evaluate-cluster-actions';
import { existing } from '../clusters/existing-cluster';
import { upgradeHoldOf } from '../clusters/upgrade-run';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';

type HoldRequest = NonNullable<SetUpgradeHold['input']>;

const ACTIONS = {
  paused: 'cluster.pause-upgrade',
  aborted: 'cluster.abort-upgrade',
  resumed: 'cluster.resume-upgrade',
} as const;

/** Pauses, aborts or resumes a cluster's upgrades and reboots. Idempotent. */
export class SetUpgradeHold extends Command<ClusterRow> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    /** Whether to pause or abort the upgrade. Undefined resumes a paused upgrade; an aborted one needs a retry instead. */
    readonly input: { readonly kind: 'paused' | 'aborted'; readonly reason: string } | undefined,
  ) {
    super();
  }
}

@CommandHandler(SetUpgradeHold)
export class SetUpgradeHoldHandler implements ICommandHandler<SetUpgradeHold> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, cluster: name, input }: SetUpgradeHold): Promise<ClusterRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      if (isAlready(cluster, input)) {
        return cluster;
      }
      refuse(refuseUpgradeHold(cluster, input?.kind ?? 'resumed'));
      const { talosVersion, kubernetesVersion } = cluster.spec;
      const hold: StoredUpgradeHold | null =
        input === undefined
          ? null
          : { ...input, by: invocation.actor, at: new Date().toISOString(), talosVersion, kubernetesVersion };
      const row = await this.clusters.setUpgradeHold(tx, cluster.id, hold);
      await this.operations.announce(tx, cluster.id);
      await this.audit.allowed(tx, invocation, ACTIONS[input?.kind ?? 'resumed'], `cluster/${name}`, {
        ...(input && { reason: input.reason }),
      });
      return row;
    });
  }
}

/** A second abort counts if other work has gone on since the first, or if that is from before 0.9.0. */
function isAlready(cluster: ClusterRow, input: HoldRequest | undefined): boolean {
  const hold = upgradeHoldOf(cluster);
  if (hold?.kind === 'aborted' && input?.kind === 'aborted') {
    const holdsAll = hold.kubernetesVersion === cluster.spec.kubernetesVersion && hold.allowsReboots !== true;
    return holdsAll && cluster.takesBackSince !== null;
  }
  return hold?.kind === input?.kind && hold?.reason === input?.reason;
}
