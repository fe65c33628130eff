import { useQuery, useQueryClient } from '@tanstack/react-query';
import { createContext, useContext, useEffect, useState, type ReactNode } from 'react';
import { onSignedOut, type Schemas } from '../api/client';
import { supportSession } from '../api/support-context';
import { asProblem } from '../api/problem';
import { onSignedInElsewhere, sessionQuery, staySignedIn } from '../api/session';
import { Loading } from '../ui/page';
import { SupportOver } from './inside-support';
import { SignIn } from './sign-in';

type Principal = Schemas['Caller'];
const PrincipalContext = createContext<Principal | undefined>(undefined);

/** The signed-in user. Do not derive permissions from it: the server reports them. */
export function usePrincipal(): Principal {
  const principal = useContext(PrincipalContext);
  if (principal === undefined) {
    throw new Error('usePrincipal must be used inside SessionGate');
  }
  return principal;
}

export function SessionGate({ children }: { children: ReactNode }) {
  const queries = useQueryClient();
  const { data, error, isPending } = useQuery(sessionQuery);
  const [hasEnded, setEnded] = useState(false);
  useEffect(
    () =>
      onSignedOut(() => {
        // Report an ended session only if there was one.
        if (queries.getQueryData(sessionQuery.queryKey)) {
          setEnded(true);
          queries.clear();
          queries.setQueryData(sessionQuery.queryKey, null);
        }
      }),
    [queries],
  );
  useEffect(staySignedIn, []);
  useEffect(
    () =>
      onSignedInElsewhere((session) => {
        const before = queries.getQueryData(sessionQuery.queryKey);
        if (before && JSON.stringify(before.principal) !== JSON.stringify(session.principal)) {
          // The cached data belongs to the previous user.
          location.reload();
        } else {
          queries.setQueryData(sessionQuery.queryKey, session);
        }
      }),
    [queries],
  );
  if (isPending) {
    return <Loading />;
  }
  if (supportSession !== undefined && !data && (error === null || asProblem(error).status === 401)) {
    return <SupportOver />;
  }
  return data ? (
    <PrincipalContext value={data.principal}>{children}</PrincipalContext>
  ) : (
    <SignIn error={error} hasEnded={hasEnded} />
  );
}
