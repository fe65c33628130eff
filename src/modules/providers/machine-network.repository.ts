import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import type { MachineSource } from '../../domain/clusters/cluster-spec';
import type { KnownMachine } from '../../domain/network/check-set-networks';
import type { KnownNetwork } from '../../domain/network/subnet-overlap';
import { Prisma } from '../../generated/prisma/client';

/** Enough machines of a provider to tell its network. */
const SAMPLE = 50;

interface Row {
  readonly id: string;
  readonly addresses: string[];
  readonly network: KnownNetwork | null;
}

/** Talos knows a machine's addresses better than its provider, which may see only a NAT. */
const toKnown = ({ id, addresses, network }: Row): KnownMachine => ({
  id,
  addresses: network?.addresses.length ? network.addresses : addresses,
  dependsOn: network?.dependsOn ?? [],
});

/** The networks of existing machines. It reads the platform's too, so callers must not show tenants an address. */
@Injectable()
export class MachineNetworkRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** For each source, the machines that it names, or a sample of those that it has supplied or can choose. */
  async ofSources(tenantId: string, sources: readonly MachineSource[]): Promise<KnownMachine[][]> {
    const ids = sources.flatMap((source) => (source.kind === 'machines' ? source.machineIds : []));
    const named =
      ids.length === 0
        ? []
        : await this.read(
            Prisma.sql`m.tenant_id = ${tenantId}::uuid AND m.id = ANY (${ids}::uuid[])`,
            ids.length,
          );
    const classes = new Map<string, KnownMachine[]>();
    const found: KnownMachine[][] = [];
    for (const source of sources) {
      if (source.kind === 'class') {
        const { className } = source;
        classes.set(className, classes.get(className) ?? (await this.ofClass(tenantId, className)));
        found.push(classes.get(className) ?? []);
      } else if (source.kind === 'managed') {
        found.push(await this.ofAlias(source.provider));
      } else {
        found.push(named.filter(({ id }) => source.machineIds.includes(id)));
      }
    }
    return found;
  }

  /** A sample of the machines of the platform's provider with this name. */
  ofProvider(name: string): Promise<KnownMachine[]> {
    return this.read(Prisma.sql`m.provider_id IN (SELECT id FROM providers WHERE hidden AND name = ${name})`);
  }

  private ofAlias(alias: string): Promise<KnownMachine[]> {
    return this.read(Prisma.sql`m.provider_id IN (
      SELECT id FROM providers WHERE hidden AND (alias = ${alias} OR ${alias} = ANY (more_aliases)))`);
  }

  /** Other tenants choose what the workers of an offered class report, so only their provider's word counts. */
  private async ofClass(tenantId: string, className: string): Promise<KnownMachine[]> {
    const rows = await this.prisma.$queryRaw<Row[]>`
      SELECT m.id::text, m.addresses, CASE WHEN k.default_quota IS NULL THEN m.facts -> 'network' END AS network
      FROM (
        SELECT * FROM machine_classes WHERE (tenant_id = ${tenantId}::uuid OR default_quota IS NOT NULL) AND name = ${className}
        ORDER BY default_quota NULLS FIRST LIMIT 1
      ) k
      JOIN machines m ON m.tenant_id = k.tenant_id
        AND (m.provider_id = k.provider_id OR (m.cluster_id IS NULL AND m.labels @> k.selector))
      WHERE m.gone_at IS NULL LIMIT ${SAMPLE}`;
    return rows.map(toKnown);
  }

  private async read(where: Prisma.Sql, limit = SAMPLE): Promise<KnownMachine[]> {
    const rows = await this.prisma.$queryRaw<Row[]>`
      SELECT m.id::text, m.addresses, m.facts -> 'network' AS network FROM machines m
      WHERE ${where} AND m.gone_at IS NULL LIMIT ${limit}`;
    return rows.map(toKnown);
  }
}
