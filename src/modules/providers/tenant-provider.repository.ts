import { Injectable } from '@nestjs/common';
import type { JoinedAgent, ProviderToken } from '../../domain/providers/agent-join-tokens';
import { NEW_PROVIDER_ISOLATION, type IsolationChoice } from '../../domain/shared/isolation-choice';
import type { TenantProviderUse } from '../../domain/providers/placement';
import { DomainError } from '../../domain/shared/errors';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { translateUnique } from '../../database/prisma/translate-unique';
import { Prisma, type Provider } from '../../generated/prisma/client';
import { isUuid } from '../../platform/http/names';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import { newId } from '../../platform/ids';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { StoredDrain } from '../../domain/fleet-upgrades/rollout';

export interface ProviderRow {
  readonly id: string;
  readonly name: string;
  readonly alias: string | null;
  readonly moreAliases: readonly string[];
  readonly hidden: boolean;
  readonly createdAt: Date;
  readonly lastHeartbeatAt: Date | null;
  /** A `SiteLoss`, or null. */
  readonly loss: unknown;
  /** An `IsolationChoice`, or null. */
  readonly isolation: string | null;
  readonly machineClasses: readonly string[];
  /** Its latest drain, or the recovery from its loss. */
  readonly rollout: ProviderRollout | undefined;
}

export interface ProviderRollout {
  readonly id: string;
  readonly drain: StoredDrain;
  readonly message: string;
  readonly isOpen: boolean;
}

export interface AgentRow extends JoinedAgent {
  readonly id: string;
  readonly name: string;
  readonly softwareVersion: string;
  readonly supportsPower: boolean;
  readonly lacksInventory: boolean;
  readonly isolatesClusters: boolean;
  readonly providerType: string | null;
  readonly problem: string | null;
  readonly lastHeartbeatAt: Date | null;
  readonly revokedAt: Date | null;
}

export interface ProviderWork {
  readonly failureDomains: readonly { readonly name: string | null; readonly machines: number }[];
  readonly openRequests: number;
  /** The newest failure of an open request. */
  readonly failure: { readonly source: string; readonly message: string; readonly at: Date } | undefined;
}

export interface NewProvider {
  readonly name: string;
  readonly alias: string | null;
  readonly hidden: boolean;
}

@Injectable()
export class TenantProviderRepository {
  async list(tx: TenantTx, { size, after }: PageRequest): Promise<Page<ProviderRow>> {
    const rows = await clientOf(tx).provider.findMany({
      where: after === undefined ? {} : { name: { gt: after[0] ?? '' } },
      orderBy: { name: 'asc' },
      take: size + 1,
    });
    return cutPage(await withUses(tx, rows), size, (row) => [row.name]);
  }

  async find(tx: TenantTx, name: string): Promise<ProviderRow | undefined> {
    return (await withUses(tx, await clientOf(tx).provider.findMany({ where: { name } })))[0];
  }

  async findById(tx: TenantTx, id: string): Promise<ProviderRow | undefined> {
    return (await withUses(tx, await clientOf(tx).provider.findMany({ where: { id } })))[0];
  }

  /** Throws PROVIDER_NAME_TAKEN. */
  async create(tx: TenantTx, provider: NewProvider): Promise<ProviderRow> {
    const write = clientOf(tx).provider.create({
      data: { id: newId(), tenantId: tx.tenantId, isolation: NEW_PROVIDER_ISOLATION, ...provider },
    });
    const row = await translateUnique(write, {
      providers_tenant_id_name_key: () =>
        new DomainError('already-exists', 'PROVIDER_NAME_TAKEN', `provider ${provider.name} already exists`),
    });
    return { ...row, machineClasses: [], rollout: undefined };
  }

  async setIsolation(tx: TenantTx, id: string, isolation: IsolationChoice): Promise<void> {
    await clientOf(tx).provider.update({ where: { id }, data: { isolation } });
  }

  async workOf(tx: TenantTx, providerId: string): Promise<ProviderWork> {
    const { machine, machineRequest } = clientOf(tx);
    const open = {
      providerId,
      phase: { not: 'Deprovisioned' },
      OR: [{ phase: { not: 'Provisioned' } }, { gateOpenedAt: { not: null } }],
    };
    const domains = await machine.groupBy({
      by: ['failureDomain'],
      where: { providerId, goneAt: null },
      orderBy: { failureDomain: 'asc' },
      _count: true,
    });
    const failed = await machineRequest.findFirst({
      where: { ...open, lastError: { not: Prisma.AnyNull } },
      orderBy: { updatedAt: 'desc' },
    });
    return {
      failureDomains: domains.map(({ failureDomain: name, _count: machines }) => ({ name, machines })),
      openRequests: await machineRequest.count({ where: open }),
      failure:
        failed === null
          ? undefined
          : {
              source: failed.name,
              message: (failed.lastError as { message: string }).message,
              at: failed.updatedAt,
            },
    };
  }

  /** Deletes the records of the machines that are in no cluster, so that none can take them, and returns their IDs. */
  async forgetFreeMachines(tx: TenantTx, providerId: string): Promise<string[]> {
    const client = clientOf(tx);
    const forgotten = await client.$queryRaw<{ id: string; address: string | null }[]>`
      DELETE FROM machines WHERE provider_id = ${providerId}::uuid AND cluster_id IS NULL
      RETURNING id::text, link_address AS address`;
    const addresses = forgotten.flatMap(({ address }) => address ?? []);
    await client.machineLink.deleteMany({ where: { address: { in: addresses } } });
    return forgotten.map(({ id }) => id);
  }

  async useOf(tx: TenantTx, providerId: string): Promise<TenantProviderUse> {
    const { machineClass, machine, machineRequest } = clientOf(tx);
    const classes = await machineClass.findMany({ where: { providerId }, orderBy: { name: 'asc' } });
    const listed = await machine.count({ where: { providerId, clusterId: { not: null }, requestId: null } });
    const requested = await machineRequest.count({ where: { providerId } });
    return { classes: classes.map(({ name }) => name), machines: listed + requested };
  }

  /** Sorted by name and not paginated: a provider has few agents. */
  async listAgents(tx: TenantTx, providerId: string): Promise<readonly AgentRow[]> {
    return clientOf(tx).providerAgent.findMany({ where: { providerId }, orderBy: { name: 'asc' } });
  }

  /** Includes the expired and revoked ones. */
  joinTokensOf(tx: TenantTx, providerId: string): Promise<readonly ProviderToken[]> {
    const select = { id: true, createdAt: true, expiresAt: true, revokedAt: true };
    return clientOf(tx).providerJoinToken.findMany({ where: { providerId }, select });
  }

  /** Also replaces the provider's signing secret, which the agent may know. Undefined if no active agent has that name. */
  async revokeAgent(
    tx: TenantTx,
    providerId: string,
    name: string,
    revokedAt: Date,
  ): Promise<AgentRow | undefined> {
    const where = { providerId, name, revokedAt: null };
    const { providerAgent, providerState } = clientOf(tx);
    const revoked = await providerAgent.updateManyAndReturn({ where, data: { revokedAt } });
    await providerState.updateMany({
      where: { providerId },
      data: { secretRevision: { increment: revoked.length } },
    });
    return revoked[0];
  }

  async addJoinToken(
    tx: TenantTx,
    providerId: string,
    token: { readonly hash: Uint8Array<ArrayBuffer>; readonly expiresAt: Date; readonly createdBy: string },
  ): Promise<ProviderToken> {
    return clientOf(tx).providerJoinToken.create({
      data: { id: newId(), tenantId: tx.tenantId, providerId, ...token },
    });
  }

  /** Lists join tokens, newest first. */
  async listJoinTokens(
    tx: TenantTx,
    providerId: string,
    { size, after }: PageRequest,
  ): Promise<Page<ProviderToken>> {
    const rows = await clientOf(tx).providerJoinToken.findMany({
      where: { providerId, ...(after?.[0] !== undefined && { id: { lt: after[0] } }) },
      orderBy: { id: 'desc' },
      take: size + 1,
    });
    return cutPage(rows, size, (row) => [row.id]);
  }

  /** Returns undefined if the provider has no such join token. */
  async revokeJoinToken(
    tx: TenantTx,
    providerId: string,
    id: string,
    revokedAt: Date,
  ): Promise<{ changed: boolean } | undefined> {
    const tokens = clientOf(tx).providerJoinToken;
    if (!isUuid(id) || (await tokens.count({ where: { id, providerId } })) === 0) {
      return undefined;
    }
    const { count } = await tokens.updateMany({ where: { id, revokedAt: null }, data: { revokedAt } });
    return { changed: count > 0 };
  }
}

async function withUses(tx: TenantTx, rows: readonly Provider[]): Promise<ProviderRow[]> {
  if (rows.length === 0) {
    return [];
  }
  const uses = await clientOf(tx).$queryRaw<
    { id: string; classes: string[]; rollout: ProviderRollout | null }[]
  >`
    SELECT p.id::text, ARRAY(SELECT name FROM machine_classes WHERE provider_id = p.id ORDER BY name) AS classes,
      (SELECT jsonb_build_object('id', u.id, 'drain', u.drain, 'message', u.message, 'isOpen', u.ended_at IS NULL)
       FROM fleet_upgrades u WHERE u.drain ->> 'from' = p.name ORDER BY u.started_at DESC LIMIT 1) AS rollout
    FROM providers p WHERE p.id = ANY (${rows.map(({ id }) => id)}::uuid[])`;
  return rows.map((row) => {
    const use = uses.find(({ id }) => id === row.id);
    return { ...row, machineClasses: use?.classes ?? [], rollout: use?.rollout ?? undefined };
  });
}
