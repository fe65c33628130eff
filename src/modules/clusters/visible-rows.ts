/** Every presenter of a cluster passes its rows through these, which give guests and platform operators their view of the texts. */
import { isGuest, isPlatformRole, type AccessRole } from '../../domain/access/roles';
import { conditionForOperators } from '../../domain/operator-view/conditions';
import {
  explainForOperators,
  replacementForOperators,
  stuckForOperators,
} from '../../domain/operator-view/explanation';
import { holdForOperators } from '../../domain/operator-view/holds';
import type { StoredVerdict } from '../../domain/planner/model/verdict';
import type { ClusterMachineRow, ClusterOverview, ClusterRow, ReplacementRow } from './cluster-rows';

/** A support session has a role of its own, and reads what the tenant does. */
interface Reader {
  readonly role: AccessRole;
}

function verdictForGuests(verdict: StoredVerdict): StoredVerdict {
  const { action: _action, workers: _workers, ...rest } = verdict;
  return { ...rest, message: '', next: '' };
}

/** A guest learns what a cluster is and whether it works, but nothing of its machines, its backups or people's notes. */
function overviewForGuests<Row extends ClusterOverview>(row: Row): Row {
  return {
    ...row,
    spec: { ...row.spec, workers: [] },
    conditions: [],
    stuck: [],
    verdict: row.verdict && verdictForGuests(row.verdict),
    backup: null,
    expiry: null,
    pause: null,
    upgradeHold: null,
    restore: null,
    caRotation: null,
  };
}

export function visibleOverview<Row extends ClusterOverview>(row: Row, { role }: Reader): Row {
  if (isGuest(role)) {
    return overviewForGuests(row);
  }
  if (!isPlatformRole(role)) {
    return row;
  }
  return {
    ...row,
    conditions: row.conditions.map(conditionForOperators),
    stuck: row.stuck.map(stuckForOperators),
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
  return { ...row, explain: explainForOperators(row.explain, row) };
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
