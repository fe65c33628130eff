import { Injectable } from '@nestjs/common';
import {
  countTenants,
  type LostWrites,
  type MemberCause,
  MemberState,
} from '../../domain/fleet-upgrades/fleet-member';
import type { FleetUpgradeState } from '../../domain/fleet-upgrades/plan-fleet-upgrade';
import {
  describeConflict,
  type ConversionRollout,
  type DrainRollout,
  type OperatorRollout,
  type Rollout,
  type VersionsRollout,
} from '../../domain/fleet-upgrades/rollout';
import { rulesOf } from '../../domain/fleet-upgrades/rollout-rules';
import { describeProgress } from '../../domain/fleet-upgrades/skipped-members';
import type { ClusterVersions, NewMember } from '../../domain/fleet-upgrades/version-changes';
import { DomainError } from '../../domain/shared/errors';
import { Prisma, type FleetUpgrade } from '../../generated/prisma/client';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { translateUnique } from '../../database/prisma/translate-unique';
import { rolloutColumns, rolloutFrom } from '../../database/statements/rollout-row';
import { isUuid } from '../../platform/http/names';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import { newId } from '../../platform/ids';
import type { TenantTx } from '../../database/tenant-unit-of-work';

interface RequestedTerms {
  /** Tenant names; empty means all tenants. */
  readonly tenants: readonly string[];
  readonly stages: readonly string[];
  readonly soakSeconds: number;
  readonly atOnce: number;
  readonly stopAfter: number;
  readonly reason: string;
}

export interface FleetUpgradeRequest extends RequestedTerms {
  readonly rollout: VersionsRollout | DrainRollout | ConversionRollout;
}

interface NewFleetUpgrade extends RequestedTerms {
  readonly rollout: OperatorRollout;
  readonly by: string;
  readonly startedAt: Date;
}

export interface FleetUpgradeRow extends RequestedTerms {
  readonly id: string;
  readonly rollout: Rollout;
  readonly by: string;
  readonly state: FleetUpgradeState;
  readonly message: string;
  readonly startedAt: Date;
  readonly endedAt: Date | null;
  readonly clusters: Readonly<Partial<Record<MemberState, number>>>;
}

export interface FleetUpgradeClusterRow {
  /** The cluster's name, as `TENANT/CLUSTER`. */
  readonly name: string;
  readonly state: MemberState;
  readonly cause: MemberCause | undefined;
  readonly message: string;
  readonly endedAt: Date | null;
  readonly lostWrites: LostWrites | null;
  readonly earlierVersions: ClusterVersions | null;
}

/** `providers` stands for drains and lost sites, and `upgrades` for all other kinds. */
export type RolloutGroup = 'upgrades' | 'providers';

/** Why a cluster is skipped if its rollout ends at once, by the state that it had. */
const OPEN_AT_END: readonly (readonly [MemberState, MemberCause, string])[] = [
  ['Waiting', 'Aborted', 'the rollout ended before its turn'],
  ['Upgrading', 'Unfinished', 'the rollout ended after it had begun'],
];

@Injectable()
export class FleetUpgradeRepository {
  /** Lists fleet upgrades, newest first. */
  async list(tx: TenantTx, { size, after }: PageRequest, of?: RolloutGroup): Promise<Page<FleetUpgradeRow>> {
    const rows = await clientOf(tx).fleetUpgrade.findMany({
      where:
        of === undefined
          ? {}
          : { drain: of === 'providers' ? { not: Prisma.AnyNull } : { equals: Prisma.AnyNull } },
      orderBy: [{ startedAt: 'desc' }, { id: 'desc' }],
      take: size + 1,
      ...(after?.[0] === undefined ? {} : { cursor: { id: after[0] }, skip: 1 }),
    });
    const page = cutPage(rows, size, (row) => [row.id]);
    return { ...page, items: await withCounts(tx, page.items) };
  }

  async get(tx: TenantTx, id: string): Promise<FleetUpgradeRow> {
    const found = isUuid(id) ? await clientOf(tx).fleetUpgrade.findUnique({ where: { id } }) : null;
    const [row] = found === null ? [] : await withCounts(tx, [found]);
    if (row === undefined) {
      throw new DomainError('not-found', 'FLEET_UPGRADE_NOT_FOUND', `there is no fleet upgrade ${id}`);
    }
    return row;
  }

  /** Lists a fleet upgrade's clusters in rollout order. */
  async clusters(
    tx: TenantTx,
    fleetUpgradeId: string,
    { size, after }: PageRequest,
    state: MemberState | undefined,
  ): Promise<Page<FleetUpgradeClusterRow>> {
    const rows = await clientOf(tx).fleetUpgradeCluster.findMany({
      select: {
        position: true,
        name: true,
        state: true,
        cause: true,
        message: true,
        endedAt: true,
        lostWrites: true,
        earlierVersions: true,
      },
      where: {
        fleetUpgradeId,
        ...(state && { state }),
        ...(after?.[0] !== undefined && { position: { gt: Number(after[0]) } }),
      },
      orderBy: { position: 'asc' },
      take: size + 1,
    });
    const page = cutPage(rows, size, ({ position }) => [String(position)]);
    return {
      ...page,
      items: page.items.map(
        ({ position: _, ...row }) =>
          ({ ...row, cause: row.cause ?? undefined }) as unknown as FleetUpgradeClusterRow,
      ),
    };
  }

  /** Ends a provider's open drain at once. The moves and restores that it has requested stay. */
  async endDrain(tx: TenantTx, from: string, endedAt: Date): Promise<void> {
    const { fleetUpgrade, fleetUpgradeCluster } = clientOf(tx);
    const ended = await fleetUpgrade.updateManyAndReturn({
      where: { endedAt: null, drain: { path: ['from'], equals: from } },
      data: { state: 'Aborted', endedAt },
    });
    for (const run of ended) {
      for (const [state, cause, message] of OPEN_AT_END) {
        await fleetUpgradeCluster.updateMany({
          where: { fleetUpgradeId: run.id, state },
          data: { state: 'Skipped', cause, message, endedAt },
        });
      }
      await countMembers(tx, run.id, rolloutFrom(run));
    }
  }

  /** Returns the ID of the open upgrade or conversion that an operator started, if there is one. */
  async findOpen(tx: TenantTx, kind: 'versions' | 'conversion'): Promise<string | undefined> {
    const converts = kind === 'conversion';
    const open = await clientOf(tx).fleetUpgrade.findFirst({
      select: { id: true },
      where: { endedAt: null, automatic: false, converts, drain: { equals: Prisma.AnyNull } },
    });
    return open?.id;
  }

  /** Throws FLEET_UPGRADE_OPEN if another fleet upgrade that an operator started is in progress. */
  async create(
    tx: TenantTx,
    { rollout, tenants, stages, ...input }: NewFleetUpgrade,
    members: readonly NewMember[],
  ): Promise<string> {
    const { tenantId } = tx;
    const id = newId();
    const data = {
      ...input,
      id,
      tenantId,
      tenants: [...tenants],
      stages: [...stages],
      ...rolloutColumns(rollout),
    };
    await translateUnique(clientOf(tx).fleetUpgrade.create({ data, select: { id: true } }), {
      fleet_upgrades_one_open_key: () =>
        new DomainError('refused', 'FLEET_UPGRADE_OPEN', describeConflict(rollout)),
    });
    await clientOf(tx).fleetUpgradeCluster.createMany({
      data: members.map(({ clusterId, name, earlierVersions, skip }, position) => ({
        tenantId,
        fleetUpgradeId: id,
        position,
        clusterId,
        name,
        ...(earlierVersions && { earlierVersions }),
        ...(skip && { ...skip, state: 'Skipped', endedAt: input.startedAt }),
      })),
    });
    if (members.some(({ skip }) => skip !== undefined)) {
      await countMembers(tx, id, rollout);
    }
    return id;
  }

  /**
   * Changes the state. Resuming clears earlier failures.
   * @throws FLEET_UPGRADE_OVER unless the state is in `from`.
   */
  async turn(
    tx: TenantTx,
    id: string,
    from: readonly FleetUpgradeState[],
    to: FleetUpgradeState,
  ): Promise<void> {
    const forgiven = to === 'Running' ? await failuresOf(tx, id) : {};
    const { count } = await clientOf(tx).fleetUpgrade.updateMany({
      where: { id, state: { in: [...from] } },
      data: { state: to, ...forgiven },
    });
    if (count === 0) {
      throw new DomainError('refused', 'FLEET_UPGRADE_OVER', 'the fleet upgrade has ended');
    }
  }
}

/** Stores the progress, which the runner otherwise does. */
async function countMembers(tx: TenantTx, id: string, rollout: Rollout): Promise<void> {
  const rows = await clientOf(tx).fleetUpgradeCluster.findMany({
    select: { state: true, cause: true },
    where: { fleetUpgradeId: id },
  });
  const members = rows.map((row) => ({
    state: row.state as MemberState,
    cause: (row.cause ?? undefined) as MemberCause | undefined,
  }));
  const message = describeProgress(rulesOf(rollout).doneWord, members);
  await clientOf(tx).fleetUpgrade.updateMany({ where: { id }, data: { message } });
}

async function failuresOf(
  tx: TenantTx,
  fleetUpgradeId: string,
): Promise<{ forgiven: number; forgivenTenants: number }> {
  const failed = await clientOf(tx).fleetUpgradeCluster.findMany({
    select: { name: true, tenantFailure: true },
    where: { fleetUpgradeId, state: 'Failed' },
  });
  const ofTenants = failed.filter(({ tenantFailure }) => tenantFailure === true);
  return { forgiven: failed.length - ofTenants.length, forgivenTenants: countTenants(ofTenants) };
}

async function withCounts(tx: TenantTx, rows: readonly FleetUpgrade[]): Promise<FleetUpgradeRow[]> {
  const groups = await clientOf(tx).fleetUpgradeCluster.groupBy({
    by: ['fleetUpgradeId', 'state'],
    where: { fleetUpgradeId: { in: rows.map(({ id }) => id) } },
    _count: true,
  });
  return rows.map((row) => ({
    id: row.id,
    rollout: rolloutFrom(row),
    tenants: row.tenants,
    stages: row.stages,
    soakSeconds: row.soakSeconds,
    atOnce: row.atOnce,
    stopAfter: row.stopAfter,
    reason: row.reason,
    by: row.by,
    message: row.message,
    startedAt: row.startedAt,
    endedAt: row.endedAt,
    state: row.state as FleetUpgradeState,
    clusters: Object.fromEntries(
      groups
        .filter(({ fleetUpgradeId }) => fleetUpgradeId === row.id)
        .map(({ state, _count: count }) => [state, count]),
    ),
  }));
}
