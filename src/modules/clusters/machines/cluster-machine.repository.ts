import { Injectable } from '@nestjs/common';
import { clientOf } from '../../../database/prisma/prisma-tenant-unit-of-work';
import { withdrawReplacement } from '../../../database/statements/write-departure';
import type { TenantTx } from '../../../database/tenant-unit-of-work';
import type { MachineMark, MarkKind } from '../../../domain/machines/machine-marks';
import type { Protection } from '../../../domain/planner/departure/decide-protection';
import type { Prisma } from '../../../generated/prisma/client';
import { cutPage, type Page, type PageRequest } from '../../../platform/http/paging';
import type { ClusterMachineRow, ReplacementRow } from '../cluster-rows';
import { showsRemoval } from '../../../domain/machines/departure';
import type { Replacements } from '../../../domain/planner/status/refuse-replacement';
import { readNullable } from '../../../database/statements/json-columns';
import { Turnover } from '../../../domain/clusters/turnover';
import type { FormerSource } from '../../../domain/clusters/refuse-immutable-change';
import type { ClusterSpec } from '../../../domain/clusters/cluster-spec';
import { DomainError } from '../../../domain/shared/errors';

const REPLACEMENTS_SHOWN = 20;

/** A cluster's machines as its tenant sees them, with their marks and their replacements. */
@Injectable()
export class ClusterMachineRepository {
  async list(
    tx: TenantTx,
    clusterId: string,
    { size, after }: PageRequest,
  ): Promise<Page<ClusterMachineRow>> {
    const rows = await clientOf(tx).clusterMachine.findMany({
      where: { clusterId, ...(after === undefined ? {} : { name: { gt: after[0] ?? '' } }) },
      orderBy: { name: 'asc' },
      take: size + 1,
    });
    const page = cutPage(rows, size, (row) => [row.name]);
    return { ...page, items: await withMarks(tx, page.items) };
  }

  /** The machines of a managed control plane, by name. */
  async listManaged(tx: TenantTx, clusterId: string): Promise<readonly ClusterMachineRow[]> {
    const where = { clusterId, managed: true };
    return withMarks(tx, await clientOf(tx).clusterMachine.findMany({ where, orderBy: { name: 'asc' } }));
  }

  /** Returns the last 20 machine replacements, newest first. */
  async lastReplacements(tx: TenantTx, clusterId: string): Promise<readonly ReplacementRow[]> {
    const rows = await clientOf(tx).remediation.findMany({
      where: { clusterId },
      orderBy: { startedAt: 'desc' },
      take: REPLACEMENTS_SHOWN,
    });
    return rows as unknown as ReplacementRow[];
  }

  find(tx: TenantTx, id: string): Promise<ClusterMachineRow | undefined> {
    return findMachine(tx, { id });
  }

  async getByName(tx: TenantTx, clusterId: string, name: string): Promise<ClusterMachineRow> {
    const machine = await findMachine(tx, { clusterId, name });
    if (machine === undefined) {
      throw new DomainError('not-found', 'CLUSTER_MACHINE_NOT_FOUND', `there is no machine ${name}`);
    }
    return machine;
  }

  /** Sets a machine's lock, exclusion from replacement or replacement request. Null removes it. */
  async mark(
    tx: TenantTx,
    machine: ClusterMachineRow,
    kind: MarkKind,
    mark: Omit<MachineMark, 'kind'> | null,
  ): Promise<ClusterMachineRow> {
    const { tenantId } = tx;
    const { clusterId, id: machineId } = machine;
    const key = { tenantId, clusterId, machineId, kind };
    const { machineMark } = clientOf(tx);
    const others = machine.marks.filter((one) => one.kind !== kind);
    if (mark === null) {
      await machineMark.deleteMany({ where: key });
      return { ...machine, marks: others };
    }
    await machineMark.upsert({
      where: { tenantId_clusterId_machineId_kind: key },
      create: { ...key, ...mark },
      update: { isOverride: null, ...mark },
    });
    return { ...machine, marks: [...others, { kind, ...mark }] };
  }

  async withdrawReplacement(
    tx: TenantTx,
    machine: ClusterMachineRow,
    protection: Protection,
  ): Promise<ClusterMachineRow> {
    const cluster = { tenantId: tx.tenantId, id: machine.clusterId };
    await withdrawReplacement(clientOf(tx), cluster, machine, protection);
    return { ...machine, marks: machine.marks.filter(({ kind }) => kind !== 'replace') };
  }

  /** Adds their machines to the cluster's `running` replacements. */
  async readReplacements(
    tx: TenantTx,
    clusterId: string,
    running: Replacements['running'],
  ): Promise<Replacements> {
    const client = clientOf(tx);
    const marks = await client.machineMark.findMany({ where: { clusterId, kind: 'replace' } });
    const asked = await client.clusterMachine.findMany({
      where: { id: { in: marks.map(({ machineId }) => machineId) } },
    });
    if (running.length === 0) {
      return { running, asked, replacedMembers: [] };
    }
    const records = await client.remediation.findMany({
      where: { clusterId, requestId: { in: running.flatMap(({ machineId }) => machineId ?? []) } },
    });
    // A support session cannot read machine sets, so the old machine or its successor tells the role.
    const workers = await client.clusterMachine.findMany({
      where: {
        role: 'worker',
        id: { in: records.flatMap((one) => [one.requestId, one.replacementRequestId ?? one.requestId]) },
      },
    });
    const replacedMembers = records
      .filter((one) => !workers.some(({ id }) => id === one.requestId || id === one.replacementRequestId))
      .map(({ requestId }) => requestId);
    return { running, asked, replacedMembers };
  }

  /** The Talos versions that the cluster's machines last reported, without the `v` prefix and without leaving workers. */
  async observedTalosVersions(tx: TenantTx, clusterId: string): Promise<readonly string[]> {
    const rows = await clientOf(tx).clusterMachine.findMany({
      where: { clusterId, talosVersion: { not: null } },
      select: { talosVersion: true, conditions: true },
    });
    const staying = rows.filter(
      ({ conditions }) => !showsRemoval(conditions as unknown as ClusterMachineRow['conditions']),
    );
    return [...new Set(staying.flatMap(({ talosVersion }) => talosVersion ?? []))];
  }

  /** The sources of the pools that have left the template, and are not deleted yet. */
  async removedPools(tx: TenantTx, clusterId: string, spec: ClusterSpec): Promise<Map<string, FormerSource>> {
    const rows = await clientOf(tx).machineSet.findMany({
      where: { clusterId, role: 'worker', name: { notIn: spec.workers.map(({ name }) => name) } },
      select: { name: true, sourceKind: true, turnover: true },
    });
    return new Map(
      rows.map((row) => [
        row.name,
        {
          kind: row.sourceKind as FormerSource['kind'],
          className: readNullable(row, 'turnover', Turnover)?.lastClass,
        },
      ]),
    );
  }

  /** The names of the cluster's machine sets that currently have machines. */
  async occupiedSets(tx: TenantTx, clusterId: string): Promise<readonly string[]> {
    const rows = await clientOf(tx).clusterMachine.findMany({
      where: { clusterId },
      distinct: ['setName'],
      select: { setName: true },
    });
    return rows.map((row) => row.setName);
  }
}

async function findMachine(
  tx: TenantTx,
  where: Prisma.ClusterMachineWhereInput,
): Promise<ClusterMachineRow | undefined> {
  const row = await clientOf(tx).clusterMachine.findFirst({ where });
  return row === null ? undefined : (await withMarks(tx, [row]))[0];
}

type StoredMachine = Omit<ClusterMachineRow, 'marks' | 'conditions'> & { readonly conditions: unknown };

async function withMarks(tx: TenantTx, rows: readonly StoredMachine[]): Promise<ClusterMachineRow[]> {
  const marks = await clientOf(tx).machineMark.findMany({
    where: { machineId: { in: rows.map(({ id }) => id) } },
    orderBy: { kind: 'asc' },
  });
  return rows.map((row) => ({
    ...row,
    conditions: row.conditions as ClusterMachineRow['conditions'],
    marks: marks
      .filter((m) => m.machineId === row.id && m.clusterId === row.clusterId)
      .map(({ kind, by, at, reason, isOverride }) => ({
        kind: kind as MarkKind,
        by,
        at,
        reason,
        ...(isOverride === true && { isOverride }),
      })),
  }));
}
