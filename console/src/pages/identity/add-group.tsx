import { NativeSelect, TextInput } from '@mantine/core';
import { rowsSoFar } from '../../api/paging';
import { api } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { Known } from '../../ui/known';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Empty } from '../../ui/page';
import { GrantFields, PreviewField, grantOf, readerIn } from '../access/grant';
import { LIFETIMES, secondsOf } from '../access/lifetimes';
import { useIssuers } from './use-issuers';

const PATH = '/api/v1/tenants/{tenant}/role-bindings';

export function AddGroup({ tenant }: { tenant: string }) {
  const workloads = rowsSoFar(useIssuers(tenant, 'workloads').data);
  const ofPeople = useIssuers(tenant);
  const issuers = [...rowsSoFar(ofPeople.data), ...workloads];
  return (
    <ConfirmButton
      look="plain"
      text="Add group"
      refused={useRefusals(tenant)('role-binding', 'create')}
      title="Add group"
      label="Add"
      initial={{ issuer: issuers[0] ?? '', group: '', ttlSeconds: '', preview: false, ...readerIn(tenant) }}
      act={({ values: { issuer, group, ttlSeconds, preview, ...grant } }) =>
        api.POST(PATH, {
          params: { path: { tenant } },
          body: { issuer, group, ...grantOf(grant), preview, ttlSeconds: secondsOf(ttlSeconds) },
        })
      }
      instead={
        issuers.length > 0 ? undefined : (
          <Known of={ofPeople}>
            {() => (
              <Empty title="No identity provider is configured">
                A platform operator can add one with the setting <code>OIDC_ISSUERS</code>. Until then, invite
                colleagues one by one.
              </Empty>
            )}
          </Known>
        )
      }
    >
      {({ field, values }) => (
        <>
          <NativeSelect label="Identity provider" data={issuers} {...field('issuer')} />
          <TextInput
            data-autofocus
            required
            label={
              workloads.includes(values.issuer)
                ? 'Exact subject of the CI job’s token'
                : 'Group name in the identity provider'
            }
            {...field('group')}
          />
          <GrantFields tenant={tenant} field={field} values={values} />
          <PreviewField tenant={tenant} field={field} />
          <NativeSelect label="Role ends after" data={LIFETIMES} {...field('ttlSeconds')} />
        </>
      )}
    </ConfirmButton>
  );
}
