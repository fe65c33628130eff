import { Injectable } from '@nestjs/common';
import { DomainError } from '../../domain/shared/errors';
import type { MachineShape } from '../../domain/sizes/size-tiers';
import type { MachineClass } from '../../generated/prisma/client';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { SUPPLIES_DATA_DISKS } from '../../database/statements/machine-request-statements';
import { translateUnique } from '../../database/prisma/translate-unique';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import { newId } from '../../platform/ids';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { ClassSource, MachineClassRow } from './machine.repository';
import { existingProvider } from '../providers/existing-provider';

@Injectable()
export class MachineClassRepository {
  async list(tx: TenantTx, { size, after }: PageRequest): Promise<Page<MachineClassRow>> {
    const rows = await clientOf(tx).machineClass.findMany({
      where: after === undefined ? {} : { name: { gt: after[0] ?? '' } },
      orderBy: { name: 'asc' },
      take: size + 1,
    });
    return cutPage(await this.named(tx, rows), size, (row) => [row.name]);
  }

  async findById(tx: TenantTx, id: string): Promise<MachineClassRow | undefined> {
    const row = await clientOf(tx).machineClass.findUnique({ where: { id } });
    return row === null ? undefined : (await this.named(tx, [row]))[0];
  }

  /** Throws MACHINE_CLASS_NOT_FOUND. */
  async get(tx: TenantTx, name: string): Promise<MachineClassRow> {
    const [found] = await this.named(tx, await clientOf(tx).machineClass.findMany({ where: { name } }));
    if (found === undefined) {
      throw new DomainError('not-found', 'MACHINE_CLASS_NOT_FOUND', `there is no machine class ${name}`);
    }
    return found;
  }

  /** Throws PROVIDER_NOT_FOUND, DATA_DISK_UNSUPPORTED or MACHINE_CLASS_NAME_TAKEN. */
  async create(tx: TenantTx, name: string, source: ClassSource): Promise<MachineClassRow> {
    const fields =
      'selector' in source
        ? { selector: source.selector, shape: { cpus: 0, memoryBytes: 0, diskBytes: 0 } }
        : { providerId: await providerIdOf(tx, source.provider), shape: { ...source.shape } };
    if ('provider' in source && source.shape.dataDiskBytes !== undefined) {
      await requireDataDisks(tx, source.provider);
    }
    const data = { id: newId(), tenantId: tx.tenantId, name, ...fields };
    const taken = () =>
      new DomainError('already-exists', 'MACHINE_CLASS_NAME_TAKEN', `machine class ${name} already exists`);
    const row = await translateUnique(clientOf(tx).machineClass.create({ data }), {
      machine_classes_tenant_id_name_key: taken,
    });
    return toRow(row, 'provider' in source ? source.provider : '');
  }

  async isInUse(tx: TenantTx, name: string): Promise<boolean> {
    const where = { sourceKind: 'class', source: { path: ['className'], equals: name } };
    return (await clientOf(tx).machineSet.findFirst({ where, select: { id: true } })) !== null;
  }

  /** Returns the removed class's ID. Throws MACHINE_CLASS_NOT_FOUND or MACHINE_CLASS_IN_USE. */
  async remove(tx: TenantTx, name: string): Promise<string> {
    const client = clientOf(tx);
    const found = await this.get(tx, name);
    if (await this.isInUse(tx, name)) {
      throw new DomainError('refused', 'MACHINE_CLASS_IN_USE', `machine class ${name} is used by a cluster`);
    }
    await client.machineClass.delete({ where: { id: found.id } });
    return found.id;
  }

  private async named(tx: TenantTx, rows: readonly MachineClass[]): Promise<MachineClassRow[]> {
    const ids = [...new Set(rows.flatMap((row) => row.providerId ?? []))];
    const providers = await clientOf(tx).provider.findMany({
      where: { id: { in: ids } },
      select: { id: true, name: true },
    });
    const names = new Map(providers.map((row) => [row.id, row.name]));
    return rows.map((row) => toRow(row, names.get(row.providerId ?? '') ?? ''));
  }
}

function toRow(row: MachineClass, providerName: string): MachineClassRow {
  const { id, name, createdAt } = row;
  return {
    id,
    name,
    providerName,
    shape: row.shape as unknown as MachineShape,
    selector: row.selector as MachineClassRow['selector'],
    createdAt,
  };
}

/** A provider whose first agent has not connected yet passes. Its requests fail if that agent lacks data disks. */
async function requireDataDisks(tx: TenantTx, provider: string): Promise<void> {
  const [agents] = await clientOf(tx).$queryRaw<{ isSupported: boolean | null }[]>`
    SELECT bool_or(${SUPPLIES_DATA_DISKS}) AS "isSupported"
    FROM provider_agents a JOIN providers p ON p.id = a.provider_id
    WHERE p.name = ${provider} AND a.revoked_at IS NULL AND a.last_heartbeat_at > now() - interval '1 day'`;
  if (agents?.isSupported === false) {
    const message = `no agent of provider ${provider} supports data disks`;
    throw new DomainError('refused', 'DATA_DISK_UNSUPPORTED', message);
  }
}

async function providerIdOf(tx: TenantTx, provider: string): Promise<string> {
  const found = await clientOf(tx).provider.findFirst({ where: { name: provider }, select: { id: true } });
  return existingProvider(found?.id, provider);
}
