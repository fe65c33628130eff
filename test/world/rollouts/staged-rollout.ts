/** A rollout of a config, a patch or versions. The product plans it, and this class stands in for the runner and its writes. */
import type { FleetMember } from '../../../src/domain/fleet-upgrades/fleet-member';
import {
  planFleetUpgrade,
  type FleetUpgradePlan,
  type FleetUpgradeState,
} from '../../../src/domain/fleet-upgrades/plan-fleet-upgrade';
import type { Rollout } from '../../../src/domain/fleet-upgrades/rollout';
import { rulesOf } from '../../../src/domain/fleet-upgrades/rollout-rules';
import type { IncidentTarget, LivingCluster } from '../incident-target';
import { readMember, type Beginning } from './read-member';

export const SOAK_MS = 15 * 60_000;
const TERMS = { stages: ['1'], soakMs: SOAK_MS, atOnce: 20, stopAfter: 1, forgiven: 0 };

export interface Member extends Omit<FleetMember, 'cluster'>, Beginning {
  readonly living: LivingCluster;
}

export class StagedRollout {
  state: FleetUpgradeState = 'Running';
  members: readonly Member[];
  private readonly startedAt = new Date();

  constructor(
    private readonly simulation: IncidentTarget,
    readonly rollout: Rollout,
  ) {
    this.members = simulation.clusters.map((living) => ({
      clusterId: living.name,
      name: `${living.tenant.name}/${living.name}`,
      state: 'Waiting',
      message: '',
      living,
    }));
  }

  async advance(): Promise<FleetUpgradePlan> {
    const { world } = this.simulation;
    const { rollout, state, startedAt } = this;
    const now = new Date();
    const members = this.members.map((member) => {
      const row = world.clusterNamed(member.clusterId);
      return { ...member, ...(row && { cluster: readMember(world, row, member) }) };
    });
    const isFrozen = world.database.table('platformFreeze').rows.length > 0;
    const plan = planFleetUpgrade({ ...TERMS, rollout, state, startedAt, isFrozen, members }, now);
    this.state = plan.state;
    for (const { clusterId, ...change } of plan.changes) {
      const hasEnded = this.memberNamed(clusterId).state !== change.state;
      this.change(clusterId, { ...change, progressedAt: now, ...(hasEnded && { endedAt: now }) });
      world.note(rollout.kind, clusterId, change.state, change.message);
    }
    for (const member of members.filter(({ clusterId }) => plan.begin.includes(clusterId))) {
      await this.begin(member, now);
    }
    await (rollout.kind === 'config' ? this.moveClusters(rollout.platformConfigId) : undefined);
    return plan;
  }

  memberNamed(name: string): Member {
    return this.members.find(({ clusterId }) => clusterId === name)!;
  }

  private change(name: string, values: Partial<Member>): void {
    this.members = this.members.map((one) => (one.clusterId === name ? { ...one, ...values } : one));
  }

  private async begin({ living, cluster }: Member & Pick<FleetMember, 'cluster'>, now: Date): Promise<void> {
    const { world, orders } = this.simulation;
    const { tenant, name } = living;
    const start = cluster && rulesOf(this.rollout).start?.(cluster);
    const generation = world.clusterNamed(name)?.['generation'] as number;
    const begunGeneration = start === undefined ? generation : generation + 1;
    this.change(name, { state: 'Upgrading', message: '', progressedAt: now, begunAt: now, begunGeneration });
    world.note(this.rollout.kind, 'begins on', name);
    if (start?.type === 'upgrade') {
      const platform = { isPatch: start.isPatch, isImmediate: false };
      await orders.change(tenant, name, (spec) => ({ ...spec, ...start.versions }), platform);
      if (orders.refusalOf(name) !== undefined) {
        this.change(name, { state: 'Skipped', cause: 'Refused' });
      }
    }
  }

  /** A cluster has the config while it is `Upgrading` or `Done`. */
  private moveClusters(configId: string): Promise<void> {
    const { database } = this.simulation.world;
    return database.transaction(async () => {
      for (const { clusterId: name, state } of this.members) {
        const platformConfigId = state === 'Upgrading' || state === 'Done' ? configId : null;
        const [row] = database.table('cluster').find({ where: { name } });
        if (row !== undefined && row['platformConfigId'] !== platformConfigId) {
          const { id: objectId, tenantId } = row;
          database.table('cluster').change({ name }, { platformConfigId });
          const hintKey = `cluster:${objectId as string}`;
          database
            .table('outbox')
            .insert({ tenantId, kind: 'Cluster', objectId, change: 'updated', hintKey });
        }
      }
    });
  }
}
