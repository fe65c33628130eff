/** Every presenter of a cluster passes its rows through these, which give platform operators their view of the texts. */
import { isPlatformRole, type AccessRole } from '../../domain/access/roles';
import { conditionForOperators } from '../../domain/operator-view/conditions';
import {
  explainForOperators,
  replacementForOperators,
  stuckForOperators,
} from '../../domain/operator-view/explanation';
import { holdForOperators } from '../../domain/operator-view/holds';
import type { ClusterMachineRow, ClusterOverview, ClusterRow, ReplacementRow } from './cluster-rows';

/** A support session has a role of its own, and reads what the tenant does. */
interface Reader {
  readonly role: AccessRole;
}

export function visibleOverview<Row extends ClusterOverview>(row: Row, { role }: Reader): Row {
  if (!isPlatformRole(role)) {
    return row;
  }
  return {
    ...row,
    conditions: row.conditions.map(conditionForOperators),
    pause: row.pause && holdForOperators(row.pause),
    upgradeHold: row.upgradeHold && holdForOperators(row.upgradeHold),
    restore: row.restore && holdForOperators(row.restore),
    caRotation: row.caRotation && holdForOperators(row.caRotation),
  };
}

export function visibleCluster(stored: ClusterRow, reader: Reader): ClusterRow {
  if (!isPlatformRole(reader.role)) {
    return stored;
  }
  const row = visibleOverview(stored, reader);
  return { ...row, explain: explainForOperators(row.explain, row), stuck: row.stuck.map(stuckForOperators) };
}

/** Only operators mark a managed machine. */
export function visibleMachine(row: ClusterMachineRow, { role }: Reader): ClusterMachineRow {
  if (!isPlatformRole(role)) {
    return row;
  }
  return {
    ...row,
    conditions: row.conditions.map(conditionForOperators),
    marks: row.managed ? row.marks : row.marks.map(holdForOperators),
  };
}

export const visibleReplacement = (row: ReplacementRow, { role }: Reader): ReplacementRow =>
  isPlatformRole(role) ? replacementForOperators(row) : row;
