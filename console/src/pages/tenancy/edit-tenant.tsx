import { TextInput } from '@mantine/core';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import type { Fields } from '../../ui/forms/use-request-form';
import { labelsText, parseLabels } from '../machines/labels';

type Tenant = Schemas['Tenant'];

export const LabelsInput = ({ field }: Pick<Fields<{ labels: string }>, 'field'>) => (
  <TextInput
    label="Labels"
    description="They appear in the usage report, and the tenant can read them."
    placeholder="customer=C-1042, plan=business"
    {...field('labels')}
  />
);

/** Only the edited labels are sent, so that those which a portal has set meanwhile stay. */
function labelChanges(before: Tenant['labels'], after: Tenant['labels']): Record<string, string | null> {
  const removed = Object.keys(before).filter((key) => !Object.hasOwn(after, key));
  return {
    ...Object.fromEntries(removed.map((key) => [key, null])),
    ...Object.fromEntries(Object.entries(after).filter(([key, value]) => value !== before[key])),
  };
}

export function EditTenant({ tenant }: { tenant: Tenant }) {
  return (
    <ConfirmButton
      look="section"
      text="Edit…"
      refused={useRefusals(tenant.name)('tenant', 'configure')}
      title={`Edit ${tenant.name}`}
      label="Save"
      initial={{ displayName: tenant.displayName, labels: labelsText(tenant.labels), before: tenant }}
      act={({ values: { displayName, labels, before } }) =>
        api.PATCH('/api/v1/tenants/{tenant}', {
          params: { path: { tenant: tenant.name } },
          body: {
            displayName: displayName === before.displayName ? undefined : displayName,
            labels: labelChanges(before.labels, parseLabels(labels)),
          },
        })
      }
    >
      {({ field }) => (
        <>
          <TextInput data-autofocus required label="Display name" {...field('displayName')} />
          <LabelsInput field={field} />
        </>
      )}
    </ConfirmButton>
  );
}
