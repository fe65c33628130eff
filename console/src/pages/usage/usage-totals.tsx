import type { Schemas } from '../../api/client';
import { Note, PlainTable } from '../../ui/lists/plain-table';
import { Section } from '../../ui/page';
import { labelsText } from '../machines/labels';
import { labelCells } from './label-cells';

/** The most that the API accepts. */
const MAX_LABEL_COLUMNS = 64;

interface UsageTotalsProps {
  readonly usage: Schemas['Usage'];
  readonly isFleet: boolean;
  /** The URL of the period's export. */
  readonly csv: string;
  readonly clusterLabels: string | undefined;
}

export function UsageTotals({ usage, isFleet, csv, clusterLabels }: UsageTotalsProps) {
  const totals = [
    ...usage.totals.map((row) => ({ ...row, resource: `Control plane ${row.tier}` })),
    ...usage.workerTotals.map((row) => ({ ...row, resource: `Worker ${row.machineClass}` })),
    ...usage.serviceAddressTotals.map((row) => ({ ...row, resource: 'Service addresses' })),
  ].sort((a, b) => a.tenant.localeCompare(b.tenant));
  if (totals.length === 0) {
    return null;
  }
  const labels = new Map(usage.tenants.map((one) => [one.name, one.labels]));
  const keys = [...new Set([...labels.values()].flatMap(Object.keys))].sort().slice(0, MAX_LABEL_COLUMNS);
  const tenantCell = ({ tenant }: { tenant: string }) => (
    <>
      {tenant}
      <Note>{labelsText(labels.get(tenant) ?? {})}</Note>
    </>
  );
  const download = keys.length > 0 && (
    <a download href={`${csv}&of=totals&labels=${keys.join()}`}>
      Totals with labels as CSV
    </a>
  );
  return (
    <Section title="Totals" aside={download}>
      <PlainTable
        rows={totals}
        idOf={(row) => JSON.stringify([row.tenant, row.resource, row.clusterLabels])}
        cells={{
          ...(isFleet && { Tenant: tenantCell }),
          ...labelCells(clusterLabels),
          Resource: ({ resource }) => resource,
          Hours: ({ hours }) => hours.toFixed(2),
        }}
      />
    </Section>
  );
}
