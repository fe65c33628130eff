import { NativeSelect, TextInput } from '@mantine/core';
import { useState } from 'react';
import { unwrap, api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ShownOnce } from '../../ui/forms/shown-once';
import { GrantFields, grantOf, leastIn } from '../access/grant';
import { NAME_RULE } from '../../../../src/domain/shared/display-labels';

const DAY = 86_400;
const LIFETIMES = [
  { label: '1 day', value: String(DAY) },
  { label: '30 days', value: String(30 * DAY) },
  { label: '1 year', value: String(365 * DAY) },
  { label: 'Never', value: '' },
];

export function NewToken({ tenant }: { tenant: string }) {
  const [created, setCreated] = useState<Schemas['CreatedToken']>();
  return (
    <>
      <ConfirmButton
        look="plain"
        text="New token"
        refused={useRefusals(tenant)('token', 'create')}
        title="New token"
        label="Create"
        initial={{ name: '', ttlSeconds: String(30 * DAY), ...leastIn(tenant) }}
        act={async ({ values: { name, ttlSeconds, ...grant } }) => {
          const body = {
            name,
            ...grantOf(grant),
            ...(ttlSeconds !== '' && { ttlSeconds: Number(ttlSeconds) }),
          };
          setCreated(
            await unwrap(api.POST('/api/v1/tenants/{tenant}/tokens', { params: { path: { tenant } }, body })),
          );
        }}
      >
        {({ field, values }) => (
          <>
            <TextInput
              data-autofocus
              required
              label="Name"
              description={`Identifies the token in the audit log. Use ${NAME_RULE}.`}
              {...field('name')}
            />
            <GrantFields tenant={tenant} field={field} values={values} />
            <NativeSelect label="Expires after" data={LIFETIMES} {...field('ttlSeconds')} />
          </>
        )}
      </ConfirmButton>
      {created !== undefined && (
        <ShownOnce title={`Token ${created.name}`} secret={created.token} close={() => setCreated(undefined)}>
          <p>
            Use this token to sign in at {location.origin}, or from the CLI with{' '}
            <code>quorate login {location.origin} --token-stdin</code>.
          </p>
        </ShownOnce>
      )}
    </>
  );
}
