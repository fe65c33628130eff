/** A tenant's use of its quota, as the operator sees it. */
import { useQuery } from '@tanstack/react-query';
import { api, type Schemas } from '../../api/client';
import { quotaDefaultsQuery } from '../../api/fleet';
import { useRefusals } from '../../api/permissions';
import { quotaQuery } from '../../api/tenant';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Section } from '../../ui/page';
import { quotaChangeOf, type Limits } from './quota-change';
import { QuotaFields } from './quota-fields';
import { QuotaTable } from './quota-table';

type Quota = Schemas['Quota'];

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
  const quota = useQuery(quotaQuery(tenant));
  return (
    <Section title="Quota" aside={quota.data && <EditQuota tenant={tenant} quota={quota.data} />}>
      <QuotaTable query={quota} />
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
