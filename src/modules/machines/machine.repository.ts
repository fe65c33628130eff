import { Injectable } from '@nestjs/common';
import { linkStateOf, type LinkState } from '../../domain/link/link-state';
import type { MachineHardware } from '../../domain/machines/machine-facts';
import type { Labels } from '../../domain/machines/select-machines';
import { DomainError } from '../../domain/shared/errors';
import type { MachineShape } from '../../domain/sizes/size-tiers';
import { Prisma, type Machine, type MachineLink } from '../../generated/prisma/client';
import { announceMachines } from '../../database/statements/announce-machines';
import { partOfName } from '../../database/prisma/part-of-name';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { isUuid } from '../../platform/http/names';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../../database/tenant-unit-of-work';

/** A machine that the tenant owns. Managed control plane machines belong to the platform instead. */
export interface MachineRow {
  readonly id: string;
  readonly providerName: string;
  readonly clusterName: string | null;
  readonly hostname: string | null;
  readonly contact: string;
  readonly stage: string | null;
  readonly talosVersion: string | null;
  readonly firstSeenAt: Date;
  readonly lastSeenAt: Date | null;
  readonly goneAt: Date | null;
  readonly labels: Labels;
  readonly hardware: MachineHardware | null;
  readonly link: { readonly state: LinkState; readonly transport: 'udp' | 'grpc' } | null;
  readonly conflictAt: Date | null;
}

/** The possible results of a machine's latest probe. */
export const CONTACTS = ['configured', 'maintenance', 'unreachable', 'foreign'] as const;

export interface MachineFilter {
  /** A hostname substring or machine ID. */
  readonly search?: string | undefined;
  readonly provider?: string | undefined;
  readonly contact?: (typeof CONTACTS)[number] | undefined;
  readonly free?: boolean | undefined;
}

export interface MachineClassRow {
  readonly inUse?: boolean;
  readonly id: string;
  readonly name: string;
  readonly providerName: string;
  readonly shape: MachineShape;
  readonly selector: Labels | null;
  /** Set for a class that the platform offers. */
  readonly quota?: { readonly limit: number; readonly used: number };
  readonly createdAt: Date;
}

/** A class requests new machines from a provider, or selects existing ones. */
export type ClassSource =
  | { readonly provider: string; readonly shape: MachineShape }
  | { readonly selector: Labels };

/** How long a machine UUID conflict is shown. A refused machine keeps retrying, so an older conflict is resolved. */
const CONFLICT_SHOWN_MS = 3_600_000;

interface Facts {
  readonly contact?: string;
  readonly stage?: string;
  readonly talosVersion?: string;
}

@Injectable()
export class MachineRepository {
  async list(
    tx: TenantTx,
    { size, after }: PageRequest,
    { search, provider, contact, free }: MachineFilter,
  ): Promise<Page<MachineRow>> {
    const client = clientOf(tx);
    const made = provider && (await client.provider.findMany({ where: { name: provider } }));
    const rows = await client.machine.findMany({
      where: {
        ...(after && { id: { gt: after[0] ?? '' } }),
        ...(made && { providerId: { in: made.map(({ id }) => id) } }),
        ...(contact && { facts: { path: ['contact'], equals: contact } }),
        ...(free !== undefined && { clusterId: free ? null : { not: null } }),
        ...(search && {
          OR: [{ hostname: partOfName(search) }, ...(isUuid(search) ? [{ id: search }] : [])],
        }),
      },
      orderBy: { id: 'asc' },
      take: size + 1,
    });
    return cutPage(await this.named(tx, rows), size, (row) => [row.id]);
  }

  async findById(tx: TenantTx, id: string): Promise<MachineRow | undefined> {
    const row = await clientOf(tx).machine.findFirst({ where: { id } });
    return row === null ? undefined : (await this.named(tx, [row]))[0];
  }

  /** Locks the machine until the transaction ends. Throws MACHINE_NOT_FOUND. */
  async lock(tx: TenantTx, id: string): Promise<MachineRow> {
    await existing(tx, id);
    await clientOf(tx).$executeRaw`SELECT FROM machines WHERE id = ${id}::uuid FOR UPDATE`;
    return (await this.findById(tx, id)) ?? notFound(id);
  }

  /** Sets the labels and reconciles the clusters whose selectors match them. */
  async setLabels(tx: TenantTx, id: string, labels: Labels): Promise<void> {
    await clientOf(tx).machine.updateMany({ where: { id }, data: { labels } });
    await announceMachines(clientOf(tx), Prisma.sql`m.id = ${id}::uuid`);
  }

  /** Deletes the machine and its SideroLink record. */
  async remove(tx: TenantTx, id: string): Promise<void> {
    const { linkAddress } = await existing(tx, id);
    await clientOf(tx).machineLink.deleteMany({ where: { address: linkAddress ?? '' } });
    await clientOf(tx).machine.deleteMany({ where: { id } });
  }

  async kernelLog(tx: TenantTx, id: string): Promise<string> {
    const { linkAddress } = await existing(tx, id);
    const link = await clientOf(tx).machineLink.findUnique({ where: { address: linkAddress ?? '' } });
    return link?.kernelLog ?? '';
  }

  private async named(tx: TenantTx, rows: readonly Machine[]): Promise<MachineRow[]> {
    const client = clientOf(tx);
    const clusterIds = [...new Set(rows.flatMap((row) => row.clusterId ?? []))];
    const providerIds = [...new Set(rows.flatMap((row) => row.providerId ?? []))];
    const select = { id: true, name: true };
    const clusters = await client.cluster.findMany({ where: { id: { in: clusterIds } }, select });
    const providers = await client.provider.findMany({ where: { id: { in: providerIds } }, select });
    const names = new Map([...clusters, ...providers].map((row) => [row.id, row.name]));
    const addresses = rows.flatMap((row) => row.linkAddress ?? []);
    const links =
      addresses.length === 0
        ? []
        : await client.machineLink.findMany({
            where: { address: { in: addresses } },
            omit: { kernelLog: true },
          });
    return rows.map((row) =>
      presentRow(
        row,
        names,
        links.find(({ address }) => address === row.linkAddress),
      ),
    );
  }
}

async function existing(tx: TenantTx, id: string): Promise<Machine> {
  return (isUuid(id) ? await clientOf(tx).machine.findFirst({ where: { id } }) : null) ?? notFound(id);
}

function notFound(id: string): never {
  throw new DomainError('not-found', 'MACHINE_NOT_FOUND', `there is no machine ${id}`);
}

function presentRow(
  row: Machine,
  names: ReadonlyMap<string, string>,
  link: Omit<MachineLink, 'kernelLog'> | undefined,
): MachineRow {
  const facts = row.facts as Facts;
  const { id, hostname, firstSeenAt, lastSeenAt, goneAt } = row;
  return {
    id,
    providerName: names.get(row.providerId ?? '') ?? '',
    clusterName: row.clusterId === null ? null : (names.get(row.clusterId) ?? null),
    hostname,
    contact: facts.contact ?? 'unknown',
    stage: facts.stage ?? null,
    talosVersion: facts.talosVersion ?? null,
    firstSeenAt,
    lastSeenAt: link?.seenAt ?? lastSeenAt,
    goneAt,
    labels: row.labels as Labels,
    hardware: row.hardware as MachineRow['hardware'],
    link:
      link === undefined
        ? null
        : { state: linkStateOf(link, new Date()), transport: link.relayAddress === null ? 'udp' : 'grpc' },
    conflictAt: Date.now() - (row.conflictAt?.getTime() ?? 0) < CONFLICT_SHOWN_MS ? row.conflictAt : null,
  };
}
