/** What the API shows people of a cluster. */
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import type { MarkKind } from '../../../src/domain/machines/machine-marks';
import type { StuckObject } from '../../../src/domain/planner/model/cluster-plan';
import type { ClusterMachineRow } from '../../../src/modules/clusters/cluster-rows';
import type { Row } from '../database/match-row';
import type { MemoryDatabase } from '../database/memory-database';
import type { DataCenter } from './data-center';
import type { Machine } from './machine';

export interface Records {
  readonly database: MemoryDatabase;
  readonly center: DataCenter;
}

/** Its ID is that of its machine request. */
export interface ListedMachine extends Omit<ClusterMachineRow, 'marks'> {
  readonly tenantId: string;
}

export function listMachines(
  { database }: Records,
  clusterId: unknown,
  role?: 'worker' | 'control-plane',
): ListedMachine[] {
  const where = { clusterId: clusterId ?? null, role };
  return database
    .table('clusterMachine')
    .find({ where, orderBy: { name: 'asc' } }) as unknown as ListedMachine[];
}

export const isDeleting = ({ state }: ListedMachine): boolean => state === 'Deleting';

export const hasMark = ({ database }: Records, machineId: string, ...kinds: readonly MarkKind[]): boolean =>
  database.table('machineMark').find({ where: { machineId, kind: { in: kinds } } }).length > 0;

/** The simulated machine, if it exists and has its config. */
export const machineBehind = ({ center }: Records, { id }: ListedMachine): Machine | undefined =>
  center.machines.find(({ requestId, exists, config }) => requestId === id && exists && config !== undefined);

/** Undefined once the cluster's deletion has been requested. */
export const livingCluster = ({ database }: Records, id: string): Row | undefined =>
  database.table('cluster').rows.find((row) => row['id'] === id && row['deleteRequestedAt'] === null);

export const specOf = (records: Records, clusterId: string): ClusterSpec | undefined =>
  livingCluster(records, clusterId)?.['spec'] as ClusterSpec | undefined;

/** Whether the status says that the worker is down, and that its data disk waits for its return or for a person. */
export function isReportedStranded(records: Records, { clusterId, name }: ListedMachine): boolean {
  const stuck = (livingCluster(records, clusterId)?.['stuck'] ?? []) as readonly StuckObject[];
  return stuck.some((one) => one.name === name && one.waitsFor === 'DataDisk' && one.forceable);
}
