import { linkAddressOf, linkEndpoints } from '../../../domain/link/link-addresses';
import type { Labels } from '../../../domain/machine/select-machines';
import { Prisma } from '../../../generated/prisma/client';
import { linkRefused } from '../../../modules/link/link-refusals';
import {
  LinkRepository,
  type Claimed,
  type Inspection,
  type JoinGrant,
  type Link,
  type Peer,
} from '../../../modules/link/link.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { json } from '../clusters/json-columns';
import { announceMachines } from '../machines/announce-machines';
import type { SystemPrisma } from '../prisma-clients';
import { clientOf } from '../prisma-tenant-unit-of-work';
import { readTenantRef } from '../tenancy/read-tenant-ref';
import { translateUnique } from '../translate-unique';

/** WireGuard identifies a peer by its key, so a second link with the same key would cut off the first. */
const KEY_TAKEN = { machine_links_public_key_key: () => linkRefused('the WireGuard key is in use') };
const CONFLICT_REPEAT_MS = 60_000;

export class PrismaLinkRepository extends LinkRepository {
  constructor(private readonly prisma: SystemPrisma) {
    super();
  }

  async findGrant(kind: 'join' | 'request', id: string): Promise<JoinGrant | undefined> {
    if (kind === 'request') {
      const request = await this.prisma.machineRequest.findFirst({
        where: { id, deprovisionRequestedAt: null },
      });
      return request === null
        ? undefined
        : { tenantId: request.tenantId, requestId: id, joinTokenId: null, labels: {} };
    }
    const token = await this.prisma.machineJoinToken.findFirst({
      where: { id, revokedAt: null, expiresAt: { gt: new Date() } },
    });
    return token === null
      ? undefined
      : {
          tenantId: token.tenantId,
          requestId: null,
          joinTokenId: id,
          labels: token.labels as Labels,
          tenant: await readTenantRef(this.prisma, token.tenantId),
        };
  }

  listPeers(id?: string): Promise<readonly Peer[]> {
    return this.prisma.$queryRaw<Peer[]>`
      SELECT l.id::text, l.tenant_id::text AS "tenantId", l.machine_id::text AS "machineId", l.address, l.endpoint,
             l.request_id::text AS "requestId", l.join_token_id::text AS "joinTokenId", l.public_key AS "publicKey",
             l.relay_address AS "relayAddress", l.identified, l.seen_at AS "seenAt", c.id::text AS "clusterId",
             c.endpoint_host AS "endpointHost",
             coalesce(m.kubernetes IS NULL AND m.hardware IS NULL AND m.provider_id IS NULL AND m.id IS NOT NULL
                      OR c.id IS NULL AND m.facts = '{}', false) AS "needsInspection"
      FROM machine_links l
      LEFT JOIN machines m ON m.link_address = l.address AND m.tenant_id = l.tenant_id
      LEFT JOIN clusters c ON c.id = m.cluster_id
      ${id === undefined ? Prisma.empty : Prisma.sql`WHERE l.id = ${id}::uuid`}`;
  }

  async prune(): Promise<void> {
    await this.prisma.$executeRaw`
      DELETE FROM machine_links l
      WHERE request_id IS NOT NULL AND NOT EXISTS (SELECT FROM machine_requests r WHERE r.id = l.request_id)`;
  }

  async recordHandshakes(peers: readonly Pick<Peer, 'id' | 'endpoint' | 'seenAt'>[]): Promise<void> {
    if (peers.length > 0) {
      await this.prisma.$executeRaw`
        UPDATE machine_links l SET endpoint = p.endpoint, seen_at = p."seenAt"
        FROM jsonb_to_recordset(${JSON.stringify(peers)}::jsonb) AS p(id uuid, endpoint text, "seenAt" timestamptz)
        WHERE l.id = p.id`;
    }
  }

  async recordInspection(linkAddress: string, { hardware, talosVersion }: Inspection): Promise<void> {
    const facts = json({ contact: 'maintenance', stage: 'maintenance', talosVersion });
    await this.prisma.machine.updateMany({ where: { linkAddress }, data: { hardware: json(hardware) } });
    await this.prisma.machine.updateMany({ where: { linkAddress, clusterId: null }, data: { facts } });
  }

  async appendKernelLogs(logs: ReadonlyMap<string, string>, limit: number): Promise<void> {
    if (logs.size > 0) {
      await this.prisma.$executeRaw`
        UPDATE machine_links l SET kernel_log = right(kernel_log || new.text, ${limit}::int)
        FROM unnest(${[...logs.keys()]}::uuid[], ${[...logs.values()]}::text[]) AS new(id, text) WHERE l.id = new.id`;
    }
  }

  async announce(addresses: readonly string[]): Promise<void> {
    if (addresses.length > 0) {
      const which = Prisma.sql`m.link_address = ANY(${[...addresses]}::text[])`;
      // Skip locked machine rows to avoid deadlocks with reconcilers, which are storing fresh probe results anyway.
      await this.prisma.$executeRaw`
        UPDATE machines SET event_at = now()
        WHERE link_address IN (SELECT link_address FROM machines m WHERE ${which} FOR NO KEY UPDATE SKIP LOCKED)`;
      await announceMachines(this.prisma, which);
    }
  }

  async lockClaim(tx: TenantTx, { requestId }: JoinGrant, machineId: string): Promise<Claimed> {
    const client = clientOf(tx);
    await client.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('join:' || ${tx.tenantId}, 0))`;
    // A machine has a config if its Kubernetes versions are recorded, which happens just before the first config is sent.
    const [machine] = await client.$queryRaw<
      { inCluster: boolean; hasConfig: boolean; address: string | null }[]
    >`
      SELECT cluster_id IS NOT NULL AS "inCluster", kubernetes IS NOT NULL AS "hasConfig", link_address AS address
      FROM machines
      WHERE ${requestId === null ? Prisma.sql`id = ${machineId}::uuid` : Prisma.sql`request_id = ${requestId}::uuid`}
      FOR UPDATE`;
    const address = requestId === null ? (machine?.address ?? '') : linkAddressOf(requestId);
    const link = await client.machineLink.findUnique({ where: { address }, omit: { kernelLog: true } });
    return { machine, link: link ?? undefined };
  }

  countJoinedMachines(tx: TenantTx): Promise<number> {
    return clientOf(tx).machine.count({ where: { providerId: null } });
  }

  async create(tx: TenantTx, link: Link, labels: Labels): Promise<void> {
    const { machine, machineLink } = clientOf(tx);
    const { tenantId, machineId: id, address: linkAddress } = link;
    await machineLink.deleteMany({ where: { address: linkAddress } });
    await translateUnique(machineLink.create({ data: link }), KEY_TAKEN);
    if (link.requestId === null) {
      await machine.deleteMany({ where: { linkAddress } });
      await machine.create({
        data: { tenantId, id, providerMachineRef: id, labels, linkAddress, ...linkEndpoints(linkAddress) },
      });
    }
  }

  async update(
    tx: TenantTx,
    before: Link,
    { id, address, publicKey, relayAddress, identified }: Link,
  ): Promise<void> {
    const { machine, machineLink } = clientOf(tx);
    if (publicKey !== before.publicKey) {
      await machine.updateMany({ where: { linkAddress: address, clusterId: null }, data: { facts: {} } });
    }
    const data = { publicKey, relayAddress, ...(identified && { identified }) };
    await translateUnique(machineLink.updateMany({ where: { id }, data }), KEY_TAKEN);
  }

  async recordConflict(tx: TenantTx, id: string): Promise<boolean> {
    const { count } = await clientOf(tx).machine.updateMany({
      where: {
        id,
        OR: [{ conflictAt: null }, { conflictAt: { lt: new Date(Date.now() - CONFLICT_REPEAT_MS) } }],
      },
      data: { conflictAt: new Date() },
    });
    return count > 0;
  }
}
