import { Injectable } from '@nestjs/common';
import { clientOf } from '../../../database/prisma/prisma-tenant-unit-of-work';
import { inMs } from '../../../database/statements/machine-request-statements';
import type { TenantTx } from '../../../database/tenant-unit-of-work';

export interface StateHolder {
  readonly providerId: string;
  readonly agentId: string;
  readonly fencingToken: bigint;
}

export interface StateLease {
  readonly fencingToken: bigint;
  readonly expiresAt: Date;
  readonly secretRevision: number;
}

export interface SealedEntry {
  readonly key: string;
  readonly sealed: Uint8Array;
}

@Injectable()
export class ProviderStateRepository {
  /** Takes a free lease if the fencing token is 0, and otherwise renews it. Undefined if it is another agent's. */
  async lease(tx: TenantTx, holder: StateHolder, leaseMs: number): Promise<StateLease | undefined> {
    const { providerId, agentId, fencingToken } = holder;
    const client = clientOf(tx);
    const isNew = fencingToken === 0n;
    if (isNew) {
      await client.providerState.createMany({
        data: { providerId, tenantId: tx.tenantId },
        skipDuplicates: true,
      });
    }
    const [lease] = await client.$queryRaw<StateLease[]>`
      UPDATE provider_states SET lease_holder = ${agentId}::uuid, lease_expires_at = ${inMs(leaseMs)},
        fencing_token = fencing_token + ${isNew}::boolean::int, sequence = CASE WHEN ${isNew} THEN 0 ELSE sequence END
      WHERE provider_id = ${providerId}::uuid
        AND CASE WHEN ${isNew} THEN lease_holder IS NULL OR lease_expires_at <= now()
                 ELSE lease_holder = ${agentId}::uuid AND fencing_token = ${fencingToken} END
      RETURNING fencing_token AS "fencingToken", lease_expires_at AS "expiresAt", secret_revision AS "secretRevision"`;
    return lease;
  }

  async release(tx: TenantTx, { providerId, agentId, fencingToken }: StateHolder): Promise<void> {
    await clientOf(tx).providerState.updateMany({
      where: { providerId, leaseHolder: agentId, fencingToken },
      data: { leaseHolder: null, leaseExpiresAt: null },
    });
  }

  /** Locks the lease until the transaction ends, and returns the number of its latest write. Undefined if it is lost. */
  async lock(tx: TenantTx, { providerId, agentId, fencingToken }: StateHolder): Promise<bigint | undefined> {
    const [row] = await clientOf(tx).$queryRaw<{ sequence: bigint }[]>`
      SELECT sequence FROM provider_states
      WHERE provider_id = ${providerId}::uuid AND lease_holder = ${agentId}::uuid AND fencing_token = ${fencingToken}
      FOR NO KEY UPDATE`;
    return row?.sequence;
  }

  list(tx: TenantTx, providerId: string, afterKey: string, take: number): Promise<readonly SealedEntry[]> {
    return clientOf(tx).providerStateEntry.findMany({
      where: { providerId, key: { gt: afterKey } },
      orderBy: { key: 'asc' },
      take,
    });
  }

  /** The size of the state without one entry. */
  async sizeWithout(
    tx: TenantTx,
    providerId: string,
    key: string,
  ): Promise<{ entries: number; bytes: number }> {
    const [size] = await clientOf(tx).$queryRaw<{ entries: number; bytes: number }[]>`
      SELECT count(*)::int AS entries, coalesce(sum(octet_length(sealed)), 0)::int AS bytes
      FROM provider_state_entries WHERE provider_id = ${providerId}::uuid AND key <> ${key}`;
    return size ?? { entries: 0, bytes: 0 };
  }

  /** Without `sealed`, deletes the entry. */
  async write(
    tx: TenantTx,
    providerId: string,
    sequence: number,
    key: string,
    sealed: Uint8Array | undefined,
  ): Promise<void> {
    const { providerState, providerStateEntry: entries } = clientOf(tx);
    await providerState.updateMany({ where: { providerId }, data: { sequence } });
    if (sealed === undefined) {
      await entries.deleteMany({ where: { providerId, key } });
      return;
    }
    const update = { sealed: new Uint8Array(sealed) };
    await entries.upsert({
      where: { providerId_key: { providerId, key } },
      create: { ...update, providerId, key, tenantId: tx.tenantId },
      update,
      select: { key: true },
    });
  }
}
