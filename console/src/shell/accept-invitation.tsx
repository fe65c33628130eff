/** The page behind an invitation link. Opening it does not use the invitation, so link previews do no harm. */
import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api, unwrap, type Schemas } from '../api/client';
import { useWrite } from '../api/mutation';
import { beginLogin, finishLogin, type FinishedLogin } from '../api/login';
import { signIn } from '../api/session';
import { issuersQuery } from '../api/tenant';
import { Command } from '../ui/copy';
import { Notice } from '../ui/notice';
import { Loading } from '../ui/page';
import { ProblemNotice } from '../ui/problem-notice';
import { ROLE_TEXTS } from '../ui/roles';
import { formatDuration } from '../ui/time';
import { Mark } from './mark';
import classes from './sign-in.module.css';

const accept = (code: string, login?: FinishedLogin) =>
  unwrap(api.POST('/api/v1/invitations:accept', { body: { code, ...(login && { login }) } }));

async function enter(token: string): Promise<void> {
  await signIn(token);
  location.assign('/');
}

/** Returns null after the redirect from the identity provider, when the console is already loading. */
async function load(code: string): Promise<Schemas['OpenInvitation'] | null> {
  const login = finishLogin();
  if (login === undefined) {
    return unwrap(api.POST('/api/v1/invitations:inspect', { body: { code } }));
  }
  await enter((await accept(code, login)).token);
  return null;
}

export function AcceptInvitation({ code }: { code: string }) {
  const { data, error, refetch } = useQuery({
    queryKey: ['invitation'],
    queryFn: () => load(code),
    staleTime: Infinity,
    retry: false,
  });
  return (
    <main className={classes.page}>
      <title>Invitation · Quorate</title>
      <div className={classes.form}>
        <h1>
          <Mark size={26} /> Quorate
        </h1>
        {error !== null && (
          <>
            <ProblemNotice error={error} retry={refetch} />
            <a href="/">Go to the sign-in page</a>
          </>
        )}
        {!data && error === null && <Loading rows={2} />}
        {data && (
          <>
            <p>
              You are invited to <strong>{data.displayName}</strong> with the role{' '}
              <strong>{data.role}</strong>. {ROLE_TEXTS[data.role]}
              {data.clusters !== null && ` It is limited to ${data.clusters.join(', ')}.`}
              {data.accessTtlSeconds !== null &&
                ` It ends ${formatDuration(data.accessTtlSeconds * 1000)} after you accept.`}
            </p>
            {data.method === 'token' ? <WithToken code={code} /> : <WithLogin code={code} role={data.role} />}
          </>
        )}
      </div>
    </main>
  );
}

function WithToken({ code }: { code: string }) {
  const accepted = useWrite({ mutationFn: () => accept(code) });
  const entered = useWrite({ mutationFn: enter });

  const token = accepted.data?.token;
  return token === undefined ? (
    <Button loading={accepted.isPending} onClick={() => accepted.mutate()}>
      Accept invitation
    </Button>
  ) : (
    <>
      <Notice tone="warn">
        Save this token now. You need it to sign in again, and it will not be shown again.
      </Notice>
      <Command what="token">{token}</Command>
      <Button loading={entered.isPending || entered.isSuccess} onClick={() => entered.mutate(token)}>
        Continue to the console{' '}
      </Button>{' '}
    </>
  );
}

function WithLogin({ code, role }: { code: string; role: string }) {
  const { data, error, refetch } = useQuery(issuersQuery);
  const realm = role.startsWith('platform-') ? 'platform' : 'tenants';
  return (
    <>
      {error !== null && <ProblemNotice error={error} retry={refetch} />}
      {data?.items
        .filter((issuer) => issuer.realm === realm)
        .map(({ name }) => (
          <Button key={name} onClick={() => void beginLogin(name, code)}>
            Accept and sign in with {name}
          </Button>
        ))}
    </>
  );
}
