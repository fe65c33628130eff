/** A tenant's use of its quota. */
import type { Schemas } from '../../api/client';
import { Known, type Read } from '../../ui/known';
import { PlainTable } from '../../ui/lists/plain-table';
import { Meter } from '../../ui/meter';
import { AMOUNT_KEYS, AMOUNTS } from './quota-change';

type Quota = Schemas['Quota'];

interface Row {
  readonly resource: string;
  readonly used: number;
  readonly limit: number | null;
  readonly isDefault?: boolean;
}

const rowsOf = (quota: Quota): Row[] => [
  ...AMOUNT_KEYS.map((name) => ({ ...quota[name], resource: AMOUNTS[name] })),
  ...quota.sizes.map((size) => ({ ...size, resource: `Control planes, size ${size.name}` })),
  ...quota.classes.map((offered) => ({ ...offered, resource: `Workers, class ${offered.name}` })),
];

export const QuotaTable = ({ query }: { query: Read<Quota> }) => (
  <Known of={query}>
    {(quota) => (
      <PlainTable
        rows={rowsOf(quota)}
        idOf={({ resource }) => resource}
        cells={{
          Resource: ({ resource }) => resource,
          'In use': ({ resource, used, limit }) =>
            used === 0 && limit === 0 ? (
              <span className="q-dim">Not allowed</span>
            ) : (
              <Meter label={resource} used={used} limit={limit} />
            ),
          'Limit from': ({ isDefault }) => (
            <span className="q-dim">{isDefault === true ? 'Default quota' : 'This tenant'}</span>
          ),
        }}
      />
    )}
  </Known>
);
