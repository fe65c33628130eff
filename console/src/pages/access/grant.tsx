import { Checkbox, NativeSelect, TextInput } from '@mantine/core';
import { PLATFORM } from '../../api/platform';
import { namesIn } from '../../ui/forms/fields';
import type { Fields } from '../../ui/forms/use-request-form';
import { ROLE_TEXTS, type Role } from '../../ui/roles';

/** Ordered from least to most privileged. */
const rolesIn = (tenant: string): readonly [Role, ...Role[]] =>
  tenant === PLATFORM
    ? ['platform-auditor', 'platform-support', 'platform-admin']
    : ['guest', 'viewer', 'operator', 'admin'];

interface Grant {
  readonly role: Role;
  /** Names separated by commas or spaces. */
  readonly clusters: string;
}
/** A form begins with the role that only reads. */
export const readerIn = (tenant: string): Grant => ({
  role: tenant === PLATFORM ? 'platform-auditor' : 'viewer',
  clusters: '',
});

export function grantOf({ role, clusters }: Grant): { role: Role; clusters?: string[] } {
  const named = namesIn(clusters);
  return { role, ...(named.length > 0 && { clusters: named }) };
}

const RoleField = ({ tenant, values, field }: Fields<Pick<Grant, 'role'>> & { tenant: string }) => (
  <NativeSelect
    label="Role"
    description={ROLE_TEXTS[values.role]}
    data={rolesIn(tenant)}
    {...field('role')}
  />
);

export const GrantFields = ({ tenant, ...fields }: Fields<Grant> & { tenant: string }) => (
  <>
    <RoleField tenant={tenant} values={fields.values} field={fields.field} />
    {tenant !== PLATFORM && (
      <TextInput
        label="Limit to clusters"
        description="Comma-separated names, or prefixes such as pr-*. Leave empty for all clusters."
        {...fields.field('clusters')}
      />
    )}
  </>
);

export const PreviewField = ({
  tenant,
  field,
}: Pick<Fields<{ preview: boolean }>, 'field'> & { tenant: string }) =>
  tenant !== PLATFORM && (
    <Checkbox
      label="May preview every cluster’s template"
      description="For pull requests. Beyond the role, a preview shows no stored patches or manifests."
      {...field('preview')}
    />
  );
