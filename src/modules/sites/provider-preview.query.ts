import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { CONSENT_MS } from '../../domain/fleet-upgrades/evaluate-lost-member';
import { MINUTE_MS } from '../../domain/shared/units';
import type { DomainCapacity } from '../../domain/capacity/capacity-report';
import { countGroups } from '../../domain/capacity/count-room';
import { usableDomains } from '../../domain/capacity/evaluate-capacity';
import {
  isServing,
  previewDrainOf,
  previewLossOf,
  previewRoom,
  previewWithdrawalOf,
  type Foreseen,
  type Handover,
  type PlacedCluster,
  type TargetRoom,
} from '../../domain/moves/preview-provider-action';
import { admitDrain, admitLoss, nothingToMove } from '../../domain/fleet-upgrades/provider-drain';
import { hasAgent, warnOfLoss, warnOfTarget } from '../../domain/moves/provider-warnings';
import { evaluateHeartbeat, type ProviderHealth } from '../../domain/providers/evaluate-heartbeat';
import { admitControlPlanes, admitDeletion, type ProviderUse } from '../../domain/providers/placement';
import { counted } from '../../domain/shared/counted';
import { DomainError } from '../../domain/shared/errors';
import { offeredTiers } from '../../domain/sizes/size-tiers';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { optionalTimeOf } from '../../platform/http/names';
import { isConfirmedDown } from '../../domain/planner/backups/operator-restore';
import { CapacityRepository, type PlatformProvider } from '../capacity/capacity.repository';
import { FleetUpgradeRunRepository } from '../fleet-upgrades/fleet-upgrade-run.repository';
import { MachineNetworkRepository } from '../providers/machine-network.repository';
import { PlacementRepository } from '../providers/placement.repository';
import { SizeRepository } from '../sizes/size.repository';
import { ClusterInspector } from '../clusters/ports/cluster-inspector';
import { PlacedClusterRepository } from './placed-cluster.repository';
import type { ProviderAction, ProviderPreview } from './provider-preview.schemas';

export class PreviewProviderAction extends Query<ProviderPreview> {
  constructor(
    readonly platformId: string,
    readonly name: string,
    readonly input: ProviderAction,
  ) {
    super();
  }
}

type ForeseenCluster = PlacedCluster & Foreseen;

interface Scene {
  readonly platformId: string;
  readonly source: ProviderUse;
  readonly providers: readonly PlatformProvider[];
  readonly now: Date;
}

interface Effects {
  /** Throws what the action would throw. */
  readonly admit?: () => void;
  readonly summary: string;
  readonly warnings?: readonly string[];
  readonly room?: TargetRoom;
  readonly clusters: readonly ForeseenCluster[];
}

/** Most urgent first. */
const ORDER: readonly Foreseen['outcome'][] = ['skip', 'wait', 'restore', 'restore-if-down', 'move', 'stay'];

@QueryHandler(PreviewProviderAction)
export class PreviewProviderActionHandler implements IQueryHandler<PreviewProviderAction> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly placements: PlacementRepository,
    private readonly runs: FleetUpgradeRunRepository,
    private readonly placed: PlacedClusterRepository,
    private readonly networks: MachineNetworkRepository,
    private readonly capacity: CapacityRepository,
    private readonly sizes: SizeRepository,
    private readonly inspector: ClusterInspector,
  ) {}

  async execute({ platformId, name, input }: PreviewProviderAction): Promise<ProviderPreview> {
    const source = await this.use(platformId, name);
    const scene = { platformId, source, providers: await this.capacity.providers(), now: new Date() };
    const { admit, summary, warnings = [], room = null, clusters } = await this.effectsOf(scene, input);
    return {
      refusal: refusalOf(admit),
      summary,
      warnings: [...warnings],
      health: healthOf(scene, name),
      room,
      clusters: [...clusters]
        .sort((a, b) => ORDER.indexOf(a.outcome) - ORDER.indexOf(b.outcome))
        .map(({ spec: { controlPlane }, ...cluster }) => ({
          name: cluster.name,
          size: controlPlane.source.kind === 'managed' ? controlPlane.source.size : '',
          verdict: cluster.verdict,
          newestBackupAt: optionalTimeOf(cluster.newestBackupAt),
          outcome: cluster.outcome,
          message: cluster.message,
          details: cluster.details,
        })),
    };
  }

  private effectsOf(scene: Scene, input: ProviderAction): Promise<Effects> {
    const { to = '', alias = '' } = input;
    switch (input.action) {
      case 'drain':
        return this.ofDrain(scene, to, input.overridesWindow === 'true');
      case 'declare-lost':
        return this.ofLoss(scene, to);
      case 'withdraw-loss':
        return this.ofWithdrawal(scene);
      case 'alias':
        return this.ofAlias(scene, alias);
      case 'delete':
        return this.ofDeletion(scene);
    }
  }

  private async ofDrain(scene: Scene, to: string, overridesWindow: boolean): Promise<Effects> {
    const { source, now } = scene;
    const target = await this.use(scene.platformId, to);
    const handover = await this.handover(source.name, to);
    const clusters = await this.foresee(source.id, (one) =>
      previewDrainOf(one, handover, overridesWindow, now),
    );
    return {
      admit: () => {
        admitDrain(source, target);
        if (clusters.length === 0) {
          throw nothingToMove(source.name);
        }
      },
      summary: `${count(clusters, 'move')} of ${counted(clusters.length, 'control plane')} can move to ${to}.`,
      warnings: warnOfTarget(to, healthOf(scene, to)),
      room: previewRoom(to, domainsOf(scene, to), arriving(clusters)),
      clusters,
    };
  }

  private async ofLoss(scene: Scene, to: string): Promise<Effects> {
    const { source } = scene;
    const target = await this.use(scene.platformId, to);
    const handover = await this.handover(source.name, to);
    const clusters = await this.foresee(source.id, async (one) =>
      previewLossOf(one, handover, await this.isDown(one)),
    );
    const health = healthOf(scene, source.name);
    const agent = hasAgent(health) ? '' : ` The agent of ${source.name} does not answer.`;
    const more = count(clusters, 'restore-if-down');
    const later =
      more === 0
        ? ''
        : ` So will ${more} more, if confirmed to be down within ${CONSENT_MS / MINUTE_MS} minutes.`;
    return {
      admit: () => admitLoss(source, target),
      summary: `${count(clusters, 'restore')} of ${counted(clusters.length, 'cluster')} will be restored at ${to}.${later}${agent}`,
      warnings: [...warnOfLoss(source.name, health, clusters), ...warnOfTarget(to, healthOf(scene, to))],
      room: previewRoom(to, domainsOf(scene, to), arriving(clusters)),
      clusters,
    };
  }

  private async ofWithdrawal({ source, providers }: Scene): Promise<Effects> {
    const to = providers.find(({ id }) => id === source.id)?.successor ?? null;
    return to === null
      ? { summary: `${source.name} was not declared lost, so nothing changes.`, clusters: [] }
      : {
          summary: `${source.name} can be used again. Clusters that were restored stay at ${to}.`,
          clusters: await this.foresee(source.id, (one) =>
            previewWithdrawalOf(one, { from: source.name, to }),
          ),
        };
  }

  private async ofAlias(scene: Scene, alias: string): Promise<Effects> {
    const { source, platformId } = scene;
    const former = await this.work.run(platformId, (tx) => this.placements.holderOf(tx, alias));
    const isTaken = former !== undefined && former.id !== source.id;
    const staying = await (!isTaken
      ? []
      : this.foresee(former.id, () => ({
          outcome: 'stay',
          message: `stays at ${former.name} until it is moved`,
          details: `at ${former.name}, until it is moved`,
        })));
    return {
      admit: () => admitControlPlanes(source),
      summary: `New clusters and standbys that name ${alias} are created at ${source.name}${isTaken ? `, and no longer at ${former.name}` : ''}.`,
      warnings: warnOfTarget(source.name, healthOf(scene, source.name)),
      room: await this.roomForNew(source.name, domainsOf(scene, source.name)),
      clusters: staying.filter(
        ({ spec: { controlPlane } }) =>
          controlPlane.source.kind === 'managed' && controlPlane.source.provider === alias,
      ),
    };
  }

  private async ofDeletion({ source }: Scene): Promise<Effects> {
    return {
      admit: () => admitDeletion(source),
      summary: `${source.name} is deleted, and its agents and join tokens are revoked.`,
      clusters: await this.foresee(source.id, () => ({
        outcome: 'stay',
        message: 'must be moved or deleted first',
        details: 'must be moved or deleted first',
      })),
    };
  }

  private async roomForNew(
    name: string,
    domains: readonly DomainCapacity[] | undefined,
  ): Promise<TargetRoom> {
    if (domains === undefined) {
      return previewRoom(name, domains, []);
    }
    const sizes = offeredTiers(await this.sizes.list()).map((size) => ({
      size: size.name,
      fits: countGroups(domains, size).fits,
    }));
    const counts = sizes.map(({ size, fits }) => `${fits ?? 'any number of'} ${size}`);
    return {
      fits: sizes.some(({ fits }) => fits !== 0),
      message: `${name} has room for ${counts.join(' or ')}`,
    };
  }

  private async isDown({ id, verdict }: PlacedCluster): Promise<boolean> {
    const inspected = isServing(verdict) ? undefined : await this.inspector.inspect(id);
    return inspected !== undefined && isConfirmedDown(inspected.snapshot);
  }

  private use(platformId: string, name: string): Promise<ProviderUse> {
    return this.work.run(platformId, (tx) => this.placements.use(tx, name));
  }

  private async handover(from: string, to: string): Promise<Handover> {
    return { from, to, targetMachines: await this.networks.ofProvider(to) };
  }

  private async foresee(
    providerId: string,
    of: (cluster: PlacedCluster) => Foreseen | Promise<Foreseen>,
  ): Promise<ForeseenCluster[]> {
    const foreseen: ForeseenCluster[] = [];
    for await (const cluster of this.placed.read(await this.runs.placedAt(providerId))) {
      foreseen.push(Object.assign(cluster, await of(cluster)));
    }
    return foreseen;
  }
}

const count = (clusters: readonly Foreseen[], wanted: Foreseen['outcome']): number =>
  clusters.filter(({ outcome }) => outcome === wanted).length;

const arriving = (clusters: readonly ForeseenCluster[]): ForeseenCluster[] =>
  clusters.filter(({ outcome }) => outcome !== 'skip');

const healthOf = ({ providers, now }: Scene, name: string): ProviderHealth =>
  evaluateHeartbeat(providers.find((one) => one.name === name)?.lastHeartbeatAt ?? null, now);

function domainsOf({ providers, now }: Scene, name: string): readonly DomainCapacity[] | undefined {
  const provider = providers.find((one) => one.name === name);
  return provider && usableDomains(provider, now);
}

function refusalOf(admit: Effects['admit']): ProviderPreview['refusal'] {
  try {
    admit?.();
    return null;
  } catch (error) {
    if (error instanceof DomainError) {
      return { code: error.code, message: error.message, help: error.options.help ?? null };
    }
    throw error;
  }
}
