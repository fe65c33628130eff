/** A tenant's use of its quota, as the operator sees it. */
import { useQuery } from '@tanstack/react-query';
import { api, type Schemas } from '../../api/client';
import { quotaDefaultsQuery } from '../../api/fleet';
import { useRefusals } from '../../api/permissions';
import { quotaQuery } from '../../api/tenant';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ListTable } from '../../ui/lists/listing';
import { Meter } from '../../ui/meter';
import { Section } from '../../ui/page';
import { AMOUNT_KEYS, AMOUNTS, quotaChangeOf, type Limits } from './quota-change';
import { QuotaFields } from './quota-fields';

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

const limitsOf = ({ clusters, machines, tokens, serviceAddresses, sizeLimits, classes }: Quota): Limits => ({
  clusters: clusters.limit,
  machines: machines.limit,
  tokens: tokens.limit,
  serviceAddresses: serviceAddresses.limit,
  sizes: sizeLimits,
  classes: Object.fromEntries(
    classes.filter(({ isDefault }) => !isDefault).map(({ name, limit }) => [name, limit]),
  ),
});

export function QuotaSection({ tenant }: { tenant: string }) {
  const { data, error, refetch } = useQuery(quotaQuery(tenant));
  return (
    <Section title="Quota" aside={data && <EditQuota tenant={tenant} quota={data} />}>
      <ListTable
        query={{ data: data && { items: rowsOf(data) }, error, refetch }}
        empty={null}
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
    </Section>
  );
}

function EditQuota({ tenant, quota }: { tenant: string; quota: Quota }) {
  const refused = useRefusals(tenant)('quota', 'write');
  const { data: defaults } = useQuery(quotaDefaultsQuery);
  const limits = limitsOf(quota);
  return (
    defaults !== undefined && (
      <ConfirmButton
        look="section"
        text="Edit quota…"
        refused={refused}
        title={`Quota of ${tenant}`}
        label="Save"
        isWide
        initial={{ ...limits, before: limits }}
        act={({ values }) =>
          api.PATCH('/api/v1/tenants/{tenant}/quota', {
            params: { path: { tenant } },
            body: quotaChangeOf(values.before, values),
          })
        }
      >
        {(fields) => (
          <>
            <p>A lower limit removes nothing. It only refuses new clusters, machines and tokens.</p>
            <QuotaFields {...fields} sizes={quota.sizes} defaults={defaults} />
          </>
        )}
      </ConfirmButton>
    )
  );
}
