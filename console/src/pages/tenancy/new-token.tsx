import { NativeSelect, TextInput } from '@mantine/core';
import { useState } from 'react';
import { unwrap, api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ShownOnce } from '../../ui/forms/shown-once';
import { GrantFields, PreviewField, grantOf, readerIn } from '../access/grant';
import { LIFETIMES, secondsOf, THIRTY_DAYS } from '../access/lifetimes';
import { NAME_RULE } from '../../../../src/domain/shared/display-labels';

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
        initial={{ name: '', ttlSeconds: THIRTY_DAYS, preview: false, ...readerIn(tenant) }}
        act={async ({ values: { name, ttlSeconds, preview, ...grant } }) => {
          const body = {
            name,
            ...grantOf(grant),
            preview,
            ttlSeconds: secondsOf(ttlSeconds),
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
            <PreviewField tenant={tenant} field={field} />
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
