import { NativeSelect, TextInput } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, unwrap, type Schemas } from '../../api/client';
import { invitationsQuery } from '../../api/invitations';
import { useRefusals } from '../../api/permissions';
import { ReadState } from '../../ui/known';
import { RequestButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ShownOnce } from '../../ui/forms/shown-once';
import { ListTable } from '../../ui/lists/listing';
import { Empty, Section } from '../../ui/page';
import { State } from '../../ui/state';
import { Moment } from '../../ui/time';
import { GrantFields, grantOf, readerIn } from '../access/grant';
import { LIFETIMES, secondsOf } from '../access/lifetimes';
import { useIssuers } from '../identity/use-issuers';
import { renamingText } from '../../../../src/domain/shared/access-labels';
import { NAME_RULE } from '../../../../src/domain/shared/display-labels';

type Created = Schemas['CreatedInvitation'];
type Entered = Pick<Created, 'name' | 'role' | 'method'> & { clusters: string; accessTtlSeconds: string };
const PATH = '/api/v1/tenants/{tenant}/invitations';

/** An operator's invitations for a tenant that has no admin. */
export function FirstAdminInvitations({ tenant }: { tenant: string }) {
  const list = useInfiniteQuery(invitationsQuery(tenant));
  return (
    <Section title="Invitations" aside={<Invite tenant={tenant} isFirstAdmin />}>
      <ListTable
        query={list}
        empty={
          <Empty title="No invitations yet">
            An invitation is a link that works once and gives one person a role.
          </Empty>
        }
        idOf={({ id }) => id}
        cells={{
          Name: ({ name }) => name,
          State: ({ state }) => <State state={state} tone={state === 'Accepted' ? 'ok' : 'idle'} />,
          Expires: ({ state, expiresAt }) => (state === 'Open' ? <Moment at={expiresAt} /> : '–'),
          'Invited by': ({ createdBy }) => <span className="q-dim">{createdBy}</span>,
        }}
        actions={({ id, state }) => state === 'Open' && <RevokeInvitation tenant={tenant} invitation={id} />}
      />
    </Section>
  );
}

export function RevokeInvitation(path: { tenant: string; invitation: string }) {
  return (
    <RequestButton
      look="row"
      refused={useRefusals(path.tenant)('invitation', 'revoke')}
      act={() => api.DELETE(`${PATH}/{invitation}`, { params: { path } })}
    >
      Revoke
    </RequestButton>
  );
}

export function Invite({ tenant, isFirstAdmin = false }: { tenant: string; isFirstAdmin?: boolean }) {
  const [created, setCreated] = useState<{ invitation: Created; wanted: string }>();
  const issuers = useIssuers(tenant);
  const hasIssuer = issuers.data?.[0] !== undefined;
  return (
    <>
      <ConfirmButton<Entered>
        look={isFirstAdmin ? 'section' : 'primary'}
        text={isFirstAdmin ? 'Invite the first admin' : 'Invite'}
        refused={useRefusals(tenant)('invitation', 'create')}
        title="New invitation"
        instead={issuers.data === undefined ? <ReadState of={issuers} /> : undefined}
        label="Create link"
        initial={{
          name: '',
          role: isFirstAdmin ? 'admin' : readerIn(tenant).role,
          clusters: '',
          accessTtlSeconds: '',
          method: 'oidc',
        }}
        act={({ values: { name, method, accessTtlSeconds, ...grant } }) => {
          const body = {
            name,
            ...grantOf(grant),
            accessTtlSeconds: secondsOf(accessTtlSeconds),
            ...(hasIssuer && { method }),
          };
          return unwrap(api.POST(PATH, { params: { path: { tenant } }, body })).then((invitation) =>
            setCreated({ invitation, wanted: name }),
          );
        }}
      >
        {({ field, values }) => (
          <>
            <TextInput
              data-autofocus
              required
              label="Name"
              description={`Who it is for, such as alice. Use ${NAME_RULE}.`}
              {...field('name')}
            />
            {!isFirstAdmin && (
              <>
                <GrantFields tenant={tenant} field={field} values={values} />
                <NativeSelect label="Access ends after" data={LIFETIMES} {...field('accessTtlSeconds')} />
              </>
            )}
            {hasIssuer && <NativeSelect label="Signs in with" data={METHODS} {...field('method')} />}
          </>
        )}
      </ConfirmButton>
      {created !== undefined && <InvitationLink {...created} close={() => setCreated(undefined)} />}
    </>
  );
}

export function InvitationLink({
  invitation: { name, role, url, expiresAt, accessTtlSeconds },
  wanted = name,
  close,
}: {
  invitation: Created;
  /** The name that was asked for. */
  wanted?: string;
  close: () => void;
}) {
  return (
    <ShownOnce title={`Invitation for ${name}`} secret={url} close={close}>
      <p>
        Send this link privately: the first person to accept it gets the role {role}
        {accessTtlSeconds === null ? ', with no end' : ' for a limited time'}. The link expires at{' '}
        <Moment at={expiresAt} />.
      </p>
      {wanted !== name && <p>{renamingText(wanted, name)}</p>}
    </ShownOnce>
  );
}

const METHODS = [
  { value: 'oidc', label: 'The identity provider' },
  { value: 'token', label: 'An API token' },
];
