import { Injectable } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { hasVersions } from '../../domain/fleet-upgrades/evaluate-version-member';
import {
  describeStages,
  listClusters,
  type PreviewedCluster,
} from '../../domain/fleet-upgrades/preview-rollout';
import {
  describeVersionChanges,
  isMinorUpgrade,
  warnOfMinorUpgrades,
  type NewMember,
  NO_TERMS,
} from '../../domain/fleet-upgrades/version-changes';
import { isBehind } from '../../domain/fleet-upgrades/plan-fleet-upgrade';
import type { VersionsRollout } from '../../domain/fleet-upgrades/rollout';
import { admitDrain, nothingToMove, type ProviderDrain } from '../../domain/fleet-upgrades/provider-drain';
import { counted } from '../../domain/shared/counted';
import { DomainError, type Violation } from '../../domain/shared/errors';
import { describeConversion, type ExposedCluster } from '../../domain/moves/preview-conversion';
import { ClusterRepository } from '../clusters/cluster.repository';
import { PlacementRepository } from '../providers/placement.repository';
import { PlanUpgrade } from '../upgrades/plan-upgrade.query';
import { FleetUpgradeRunRepository, type Candidate } from './fleet-upgrade-run.repository';
import type { FleetUpgradeRequest } from './fleet-upgrade.repository';
import type { AskedVersions } from '../../domain/versions/version-verdict';
import type { Consequence } from '../../domain/shared/consequence';

/** Policies differ by tenant, so a version is rejected only after this many clusters refuse it. */
const TRIED = 3;
/** This refusal concerns one cluster, not the target version. */
const OF_CLUSTER = 'BACKUP_REQUIRED';
const MOST_TRIED = 50;

export interface RolloutPreview {
  readonly consequences: Consequence[];
  /** Only an upgrade has these. */
  readonly clusters?: PreviewedCluster[];
  readonly warnings?: Violation[];
}

interface Choice {
  /** In rollout order. */
  readonly members: readonly NewMember[];
  readonly preview: RolloutPreview;
}

@Injectable()
export class ClusterChoice {
  constructor(
    private readonly repository: FleetUpgradeRunRepository,
    private readonly queries: QueryBus,
    private readonly work: TenantUnitOfWork,
    private readonly placements: PlacementRepository,
    private readonly clusters: ClusterRepository,
  ) {}

  /** Selects the clusters. Throws FLEET_UPGRADE_EMPTY if there are none. */
  async choose(platformId: string, { rollout, tenants, stages }: FleetUpgradeRequest): Promise<Choice> {
    if (rollout.kind === 'drain') {
      const members = await this.toMove(platformId, rollout.drain);
      return { members, preview: { consequences: describeStages(stages, members) } };
    }
    if (rollout.kind === 'conversion') {
      const exposed = await this.toConvert(platformId, tenants);
      const members = exposed.map(({ clusterId, name }) => ({ clusterId, name }));
      const effects = describeConversion(exposed, rollout.overridesWindow);
      return { members, preview: { consequences: [...effects, ...describeStages(stages, members)] } };
    }
    const { versions } = rollout;
    const { chosen, leftOut } = await this.toUpgrade(rollout, tenants);
    await this.checkVersions(versions, chosen);
    return {
      members: chosen.map(({ clusterId, name, talosVersion, kubernetesVersion }) => ({
        clusterId,
        name,
        earlierVersions: { talosVersion, kubernetesVersion },
      })),
      preview: {
        consequences: [
          ...describeVersionChanges(versions, chosen, leftOut),
          ...describeStages(stages, chosen),
        ],
        clusters: listClusters(versions, stages, chosen, leftOut),
        warnings: warnOfMinorUpgrades(versions, chosen),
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
    return chosen;
  }

  private async toConvert(platformId: string, tenants: readonly string[]): Promise<ExposedCluster[]> {
    // A worker of an older release would report every cluster as done, and convert none.
    if (await this.work.run(platformId, (tx) => this.clusters.hasOlderWorkers(tx))) {
      throw new DomainError(
        'refused',
        'FLEET_UPGRADE_REFUSED',
        'a worker of an older release is still running',
        {
          help: 'Finish the upgrade of Quorate first.',
        },
      );
    }
    const exposed = await this.repository.exposed(tenants);
    if (exposed.length === 0) {
      throw new DomainError('refused', 'FLEET_UPGRADE_EMPTY', 'no running cluster is exposed', {
        help: 'Only clusters with registered control-plane nodes or without konnectivity need a conversion.',
      });
    }
    return exposed;
  }

  private async toUpgrade(
    { versions, overridesWindow, patchOnly }: VersionsRollout,
    tenants: readonly string[],
  ): Promise<Record<'chosen' | 'leftOut', Candidate[]>> {
    const eligible = (await this.repository.candidates(tenants)).filter(
      (one) => isBehind(versions, one) || (overridesWindow && one.awaitsWindow && hasVersions(versions, one)),
    );
    const isLeftOut = (one: Candidate): boolean => patchOnly && isMinorUpgrade(versions, one);
    const chosen = eligible.filter((one) => !isLeftOut(one));
    if (chosen.length === 0) {
      const why =
        eligible.length === 0
          ? ''
          : ` as a patch release; ${counted(eligible.length, 'cluster')} would need a minor upgrade`;
      throw new DomainError(
        'refused',
        'FLEET_UPGRADE_EMPTY',
        `no cluster is eligible for these versions${why}`,
      );
    }
    return { chosen, leftOut: eligible.filter(isLeftOut) };
  }

  /** Throws the refusal of the first clusters tried, if all of them refuse the versions. */
  private async checkVersions(versions: AskedVersions, chosen: readonly Candidate[]): Promise<void> {
    const refusals: string[] = [];
    let tried = 0;
    for (const { tenantId, cluster, name } of chosen.slice(0, MOST_TRIED)) {
      const { preview } = await this.queries.execute(new PlanUpgrade(tenantId, cluster, versions, NO_TERMS));
      if (preview.refusal === undefined) {
        return;
      }
      refusals.push(`cannot upgrade ${name}: ${whyRefused(preview.refusal)}`);
      tried += preview.refusal.violations[0]?.code === OF_CLUSTER ? 0 : 1;
      if (tried === TRIED) {
        break;
      }
    }
    throw new DomainError('refused', 'FLEET_UPGRADE_REFUSED', refusals[0] ?? '');
  }
}

export const whyRefused = ({ violations, message }: DomainError): string => violations[0]?.reason ?? message;
