import { Button, PasswordInput } from '@mantine/core';
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState, type SyntheticEvent } from 'react';
import { beginLogin } from '../api/login';
import { SHOWS_ERROR, useWrite } from '../api/mutation';
import { sessionQuery, signIn } from '../api/session';
import { issuersQuery } from '../api/tenant';
import { SIGN_IN_HELP } from '../manual/topics';
import { Notice } from '../ui/notice';
import { ProblemNotice } from '../ui/problem-notice';
import { Mark } from './mark';
import classes from './sign-in.module.css';

export function SignIn({ error, hasEnded }: { error: unknown; hasEnded: boolean }) {
  const queries = useQueryClient();
  const [token, setToken] = useState('');
  const issuers = useQuery(issuersQuery);
  const enter = useWrite({
    mutationFn: signIn,
    meta: SHOWS_ERROR,
    onSuccess: (session) => queries.setQueryData(sessionQuery.queryKey, session),
  });
  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    enter.mutate(token.trim());
  };
  const refused = enter.error ?? error;
  return (
    <main className={classes.page}>
      <title>Sign in · Quorate</title>
      <form className={classes.form} onSubmit={submit}>
        <h1>
          <Mark size={26} /> Quorate
        </h1>
        {hasEnded && !refused && <Notice tone="idle">Your session has ended. Sign in to continue.</Notice>}
        {refused ? <ProblemNotice error={refused} /> : null}
        {issuers.data?.items.map(({ name }) => (
          <Button key={name} variant="default" onClick={() => void beginLogin(name)}>
            Sign in with {name}
          </Button>
        ))}
        <PasswordInput
          label="API token"
          description="The token is exchanged for a session and is not stored in the browser."
          autoComplete="off"
          value={token}
          onChange={(event) => setToken(event.currentTarget.value)}
          required
        />
        <Button type="submit" loading={enter.isPending}>
          Sign in
        </Button>
        <p className={classes.help}>
          <a href={SIGN_IN_HELP}>How to get access</a>
          <a href="/manual">Manual</a>
        </p>
      </form>
    </main>
  );
}
