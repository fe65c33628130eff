/** Whether a tenant may export its clusters, as the operator sees it. */
import { NativeSelect } from '@mantine/core';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Section } from '../../ui/page';
import list from '../../ui/lists/list.module.css';

const POLICIES: Readonly<Record<Schemas['Tenant']['exportPolicy'], string>> = {
  default: "As the installation's setting CLUSTER_EXPORT says",
  deny: 'Denied',
  allow: 'Allowed, unless the tenant is suspended',
  'allow-suspended': 'Allowed, even while the tenant is suspended',
};

export function ExportPolicy({ tenant: { name, exportPolicy } }: { tenant: Schemas['Tenant'] }) {
  const refused = useRefusals(name)('tenant', 'configure');
  const params = { path: { tenant: name } };
  const change = (
    <ConfirmButton
      look="section"
      text="Change export policy…"
      refused={refused}
      title={`Export policy of ${name}`}
      label="Save"
      initial={{ exportPolicy }}
      act={({ values }) => api.POST('/api/v1/tenants/{tenant}:set-export-policy', { params, body: values })}
    >
      {({ field }) => (
        <NativeSelect
          label="Cluster exports"
          description="An export gives the tenant's admins an etcd snapshot and the key of its Secrets."
          data={Object.entries(POLICIES).map(([value, label]) => ({ value, label }))}
          {...field('exportPolicy')}
        />
      )}
    </ConfirmButton>
  );
  return (
    <Section title="Cluster exports" aside={change}>
      <p className={list.line}>{POLICIES[exportPolicy]}.</p>
    </Section>
  );
}
