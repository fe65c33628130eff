/** Whether a tenant may export its clusters, as the operator sees it. */
import { NativeSelect } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api, type Schemas } from '../../api/client';
import { useMay, useRefusals } from '../../api/permissions';
import { installationQuery, PLATFORM } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';

const POLICIES: Readonly<Record<Schemas['Tenant']['exportPolicy'], string>> = {
  default: 'Installation default',
  deny: 'Denied',
  allow: 'Allowed, unless the tenant is suspended',
  'allow-suspended': 'Allowed, even while the tenant is suspended',
};

/** The policy, and for the default what it currently means. */
export function ExportPolicy({ tenant: { exportPolicy } }: { tenant: Schemas['Tenant'] }) {
  const isDefault = exportPolicy === 'default';
  const { data } = useQuery({
    ...installationQuery,
    enabled: useMay(PLATFORM, 'installation', 'get') && isDefault,
  });
  const setting = data?.settings.find(({ name }) => name === 'CLUSTER_EXPORT');
  if (!isDefault || setting === undefined) {
    return POLICIES[exportPolicy];
  }
  return `${POLICIES[setting.value === 'true' ? 'allow' : 'deny']} (installation default)`;
}

export function ChangeExportPolicy({ tenant: { name, exportPolicy } }: { tenant: Schemas['Tenant'] }) {
  const refused = useRefusals(name)('tenant', 'configure');
  const params = { path: { tenant: name } };
  return (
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
}
