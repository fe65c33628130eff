import { Injectable } from '@nestjs/common';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import {
  describeStages,
  listClusters,
  type PreviewedCluster,
} from '../../domain/fleet-upgrades/preview-rollout';
import { describeVersionChanges, type NewMember } from '../../domain/fleet-upgrades/version-changes';
import { admitDrain, nothingToMove, type ProviderDrain } from '../../domain/fleet-upgrades/provider-drain';
import { arrangeInOrder, describeOrderWaits } from '../../domain/fleet-upgrades/preview-order';
import { isOrdered } from '../../domain/fleet-upgrades/rollout';
import { rulesOf } from '../../domain/fleet-upgrades/rollout-rules';
import { describeSkipped, withoutSkipped } from '../../domain/fleet-upgrades/skipped-members';
import { DomainError, type Violation } from '../../domain/shared/errors';
import { firstFew } from '../../domain/shared/first-few';
import {
  admitConversion,
  describeConversion,
  type ExposedCluster,
} from '../../domain/moves/preview-conversion';
import { skipWithoutBackups } from '../../domain/moves/preview-move';
import { whyDrainSkips } from '../../domain/moves/preview-provider-action';
import { MachineNetworkRepository } from '../providers/machine-network.repository';
import { PlacementRepository } from '../providers/placement.repository';
import { UpgradeChoice } from './choose-upgrades';
import { FleetUpgradeRunRepository } from './fleet-upgrade-run.repository';
import type { FleetUpgradeRequest } from './fleet-upgrade.repository';
import type { Consequence } from '../../domain/shared/consequence';

export interface RolloutPreview {
  readonly consequences: Consequence[];
  /** Only an upgrade has these. */
  readonly clusters?: PreviewedCluster[];
  /** A drain has none. */
  readonly warnings?: Violation[];
}

interface Choice {
  /** In rollout order, with those that will be skipped. */
  readonly members: readonly NewMember[];
  readonly preview: RolloutPreview;
}

@Injectable()
export class ClusterChoice {
  constructor(
    private readonly repository: FleetUpgradeRunRepository,
    private readonly upgrades: UpgradeChoice,
    private readonly networks: MachineNetworkRepository,
    private readonly work: TenantUnitOfWork,
    private readonly placements: PlacementRepository,
  ) {}

  /** Selects the clusters. Throws FLEET_UPGRADE_EMPTY or FLEET_UPGRADE_REFUSED if the rollout cannot start. */
  async choose(platformId: string, { rollout, tenants, stages }: FleetUpgradeRequest): Promise<Choice> {
    const describe = (members: readonly NewMember[], effects: readonly Consequence[]): Consequence[] => [
      ...effects,
      ...describeSkipped(rulesOf(rollout).doneWord, members),
      ...describeStages(stages, members),
    ];
    if (rollout.kind === 'drain') {
      const members = await this.toMove(platformId, rollout.drain);
      return { members, preview: { consequences: describe(members, []) } };
    }
    if (rollout.kind === 'conversion') {
      const members = await this.toConvert(tenants);
      const effects = describeConversion(withoutSkipped(members), rollout.overridesWindow);
      return { members, preview: { consequences: describe(members, effects) } };
    }
    const { versions } = rollout;
    const chosen = await this.upgrades.choose(rollout, tenants);
    const clusters = isOrdered(rollout) ? arrangeInOrder(chosen) : chosen;
    return {
      members: clusters.map(({ clusterId, name, skip, talosVersion, kubernetesVersion }) => ({
        clusterId,
        name,
        skip,
        earlierVersions: { talosVersion, kubernetesVersion },
      })),
      preview: {
        consequences: describe(clusters, [
          ...describeVersionChanges(versions, clusters),
          ...describeOrderWaits(clusters),
        ]),
        clusters: listClusters(versions, stages, clusters),
      },
    };
  }

  private async toMove(platformId: string, { from, to }: ProviderDrain): Promise<NewMember[]> {
    const [source, target] = await this.work.run(
      platformId,
      async (tx) => [await this.placements.use(tx, from), await this.placements.use(tx, to)] as const,
    );
    admitDrain(source, target);
    const chosen = await this.repository.placedAt(source.id);
    if (chosen.length === 0) {
      throw nothingToMove(from);
    }
    const handover = { from, to, targetMachines: await this.networks.ofProvider(to) };
    return chosen.map(({ spec, ...member }) => ({ ...member, skip: whyDrainSkips(spec, handover) }));
  }

  private async toConvert(tenants: readonly string[]): Promise<ExposedCluster[]> {
    const exposed = await this.repository.exposed(tenants);
    if (exposed.length === 0) {
      const scope = tenants.length === 0 ? '' : ` of ${firstFew(tenants)}`;
      throw new DomainError('refused', 'FLEET_UPGRADE_EMPTY', `no running cluster${scope} is exposed`, {
        help: 'Only clusters with registered control-plane nodes or without konnectivity need a conversion.',
      });
    }
    const members = exposed.map((one) => ({ ...one, skip: skipWithoutBackups(one) }));
    admitConversion(members);
    return members;
  }
}
