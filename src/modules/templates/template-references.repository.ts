import { Injectable } from '@nestjs/common';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { MachineShape } from '../../domain/sizes/size-tiers';

/** Looks up the machine classes and the machines that a template names. */
@Injectable()
export class TemplateReferencesRepository {
  /** Returns those of the given names that are machine classes of the tenant. */
  async knownClasses(
    tx: TenantTx,
    names: readonly string[],
  ): Promise<ReadonlyMap<string, 'provider' | 'selector'>> {
    const rows = await clientOf(tx).machineClass.findMany({
      where: { name: { in: [...names] } },
      select: { name: true, selector: true },
    });
    return new Map(rows.map(({ name, selector }) => [name, selector === null ? 'provider' : 'selector']));
  }

  /** A cluster-scoped caller may not read shapes. */
  async classShapes(tx: TenantTx, names: readonly string[]): Promise<(readonly [string, MachineShape])[]> {
    const rows = await clientOf(tx).machineClass.findMany({
      where: { name: { in: [...names] } },
      select: { name: true, shape: true },
    });
    return rows.map(({ name, shape }) => [name, shape as unknown as MachineShape] as const);
  }

  /** Returns those of the given machines that are registered, and whether each is available to the cluster. */
  async seenMachines(
    tx: TenantTx,
    ids: readonly string[],
    clusterId: string | undefined,
  ): Promise<ReadonlyMap<string, { readonly isFree: boolean }>> {
    const rows = await clientOf(tx).machine.findMany({
      where: { id: { in: [...ids] }, goneAt: null },
      select: { id: true, clusterId: true, requestId: true },
    });
    const isFree = (row: (typeof rows)[number]): boolean =>
      row.clusterId === null ? row.requestId === null : row.clusterId === clusterId;
    return new Map(rows.map((row) => [row.id, { isFree: isFree(row) }]));
  }
}
