import { NativeSelect, SimpleGrid, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { rowsSoFar } from '../../api/paging';
import { api, unwrap, type Schemas } from '../../api/client';
import { quotaDefaultsQuery } from '../../api/fleet';
import { useMay, useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ActionButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { useIssuers } from '../identity/use-issuers';
import { InvitationLink } from '../invitations/invitations';
import { parseLabels } from '../machines/labels';
import { firstLimitsOf, NewTenantQuota } from '../quota/quota-defaults';
import { LabelsInput } from './edit-tenant';
import { NAME_RULE } from '../../../../src/domain/shared/display-labels';

export function NewTenant() {
  const navigate = useNavigate();
  const [created, setCreated] = useState<Schemas['CreatedTenant']>();
  const issuers = rowsSoFar(useIssuers('').data);
  const refused = useRefusals(PLATFORM)('tenant', 'create');
  const { data: defaults, error } = useQuery({
    ...quotaDefaultsQuery,
    enabled: useMay(PLATFORM, 'quota-defaults', 'get'),
  });
  if (defaults === undefined) {
    const reason = refused ?? (error === null ? undefined : 'The default quota could not be loaded.');
    return (
      <ActionButton refused={reason} loading={reason === undefined}>
        New tenant
      </ActionButton>
    );
  }
  return (
    <>
      <ConfirmButton
        text="New tenant"
        refused={refused}
        title="New tenant"
        label="Create"
        isWide
        initial={{
          name: '',
          displayName: '',
          labels: '',
          issuer: issuers[0] ?? '',
          members: '',
          ...firstLimitsOf(defaults),
        }}
        act={({ values: { name, displayName, labels, issuer, members: typed, ...quota } }) => {
          const group = typed.trim();
          const members = group === '' ? [] : [{ issuer, group, role: 'admin' as const }];
          const body = {
            name,
            displayName: displayName || undefined,
            labels: parseLabels(labels),
            quota,
            members,
          };
          return unwrap(api.POST('/api/v1/tenants', { body })).then((made) =>
            made.invitation === null ? navigate(`/platform/tenants/${made.name}`) : setCreated(made),
          );
        }}
      >
        {({ field, values }) => (
          <>
            <p>
              {values.members.trim() === ''
                ? 'You get an invitation link for the tenant’s first admin.'
                : 'Its admins add all further members.'}
            </p>
            <SimpleGrid cols={{ base: 1, xs: 2 }}>
              <TextInput
                data-autofocus
                required
                label="Name"
                description={`Use ${NAME_RULE}. Cannot be changed.`}
                {...field('name')}
              />
              <TextInput label="Display name" description="Defaults to the name." {...field('displayName')} />
            </SimpleGrid>
            {issuers[0] !== undefined && (
              <SimpleGrid cols={{ base: 1, xs: 2 }}>
                <NativeSelect label="Identity provider" data={issuers} {...field('issuer')} />
                <TextInput label="Group of its admins" placeholder="None" {...field('members')} />
              </SimpleGrid>
            )}
            <LabelsInput field={field} />
            <NewTenantQuota field={field} values={values} defaults={defaults} />
          </>
        )}
      </ConfirmButton>
      {created?.invitation && (
        <InvitationLink
          invitation={created.invitation}
          close={() => void navigate(`/platform/tenants/${created.name}`)}
        />
      )}
    </>
  );
}
