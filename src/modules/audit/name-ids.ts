import type { TenantTx } from '../../database/tenant-unit-of-work';
import { idsIn, namesGivenBy, unnamedObjects, type NamesById } from '../../domain/audit/audit-names';
import type { AuditReader, AuditRow, AuditTrail } from './audit-trail';

export interface NamedAuditRow extends AuditRow {
  readonly names: NamesById;
}

/** Adds to each row the names of the IDs in it, as far as its reader may know them. */
export async function nameIds(
  trail: AuditTrail,
  tx: TenantTx,
  rows: readonly AuditRow[],
  reader: AuditReader,
): Promise<NamedAuditRow[]> {
  const onPage = namesGivenBy(rows);
  const objects = unnamedObjects(rows, onPage);
  const inLog = { ...namesGivenBy(objects.length === 0 ? [] : await trail.about(tx, objects)), ...onPage };
  const ids = [...new Set(rows.flatMap(idsIn))].filter((id) => inLog[id] === undefined);
  const names = { ...inLog, ...(ids.length > 0 && (await trail.namesOf(tx, ids, reader))) };
  return rows.map((row) => {
    const own = new Set(idsIn(row));
    return { ...row, names: Object.fromEntries(Object.entries(names).filter(([id]) => own.has(id))) };
  });
}
