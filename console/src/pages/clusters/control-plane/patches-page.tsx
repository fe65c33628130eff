/** The patches that the platform adds to a managed cluster's configs. */
import { useQuery } from '@tanstack/react-query';
import type { Schemas } from '../../../api/client';
import { readOnlyPatchesQuery } from '../../../api/control-plane';
import { FieldList } from '../../../ui/field-list';
import { Listing } from '../../../ui/lists/listing';
import { PlainTable } from '../../../ui/lists/plain-table';
import { Empty, Section } from '../../../ui/page';
import { useCluster } from '../cluster-context';

const ORIGINS: Readonly<Record<Schemas['ReadOnlyPatch']['origin'], string>> = {
  quorate: 'Quorate',
  operator: 'Operator',
  provider: 'Provider',
};

export function PlanePatchesPage() {
  return (
    <Listing
      query={useQuery(readOnlyPatchesQuery(useCluster()))}
      empty={<Empty title="No patches yet">They appear when the cluster has a machine.</Empty>}
    >
      {(patches) =>
        [...Map.groupBy(patches, ({ role }) => role)].map(([role, ofRole]) => (
          <Section
            key={role}
            title={`Read-only patches of the ${role === 'worker' ? 'workers' : 'control plane'}`}
            aside={
              <span className="q-dim">They apply in this order, after the tenant’s. Values are hidden.</span>
            }
          >
            <PlainTable
              rows={ofRole}
              idOf={({ origin, name }) => `${origin} ${name}`}
              cells={{
                Patch: ({ name }) => name,
                Origin: ({ origin }) => ORIGINS[origin],
                Machines: ({ machines }) => <span title={machines.join(', ')}>{machines.length}</span>,
                Fields: ({ fields }) => <FieldList fields={fields} />,
              }}
            />
          </Section>
        ))
      }
    </Listing>
  );
}
