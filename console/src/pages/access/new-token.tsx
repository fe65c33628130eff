import { NativeSelect, TextInput } from '@mantine/core';
import { useState } from 'react';
import { useTenantMutation } from '../../api/mutation';
import { unwrap, api, type Schemas } from '../../api/client';
import { ConfirmDialog } from '../../ui/confirm-dialog';
import { GrantFields, grantOf, LEAST } from './grant';

const DAY = 86_400;
const LIFETIMES = [
  { label: '1 day', value: String(DAY) },
  { label: '30 days', value: String(30 * DAY) },
  { label: '1 year', value: String(365 * DAY) },
  { label: 'Never', value: '' },
];

interface NewTokenProps {
  readonly tenant: string;
  readonly show: (made: Schemas['CreatedToken']) => void;
  readonly close: () => void;
}

export function NewToken({ tenant, show, close }: NewTokenProps) {
  const [name, setName] = useState('');
  const [grant, setGrant] = useState(LEAST);
  const [life, setLife] = useState(String(30 * DAY));
  const create = useTenantMutation(tenant, () =>
    unwrap(
      api.POST('/api/v1/tenants/{tenant}/tokens', {
        params: { path: { tenant } },
        body: { name, ...grantOf(grant), ...(life !== '' && { ttlSeconds: Number(life) }) },
      }),
    ),
  );
  return (
    <ConfirmDialog
      title="New token"
      label="Create"
      act={async () => show(await create.mutateAsync())}
      close={close}
    >
      <TextInput
        data-autofocus
        label="Name"
        description="Identifies the token in the audit log."
        value={name}
        onChange={(event) => setName(event.currentTarget.value)}
        required
      />
      <GrantFields grant={grant} change={setGrant} />
      <NativeSelect
        label="Expires after"
        data={LIFETIMES}
        value={life}
        onChange={(event) => setLife(event.currentTarget.value)}
      />
    </ConfirmDialog>
  );
}
