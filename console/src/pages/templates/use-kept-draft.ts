import { useEffect } from 'react';
import { useLocation } from 'react-router';
import { onSignedOut } from '../../api/client';
import { usePrincipal } from '../../shell/session-gate';

/** Only in memory, because patches can hold secrets. */
let kept: { readonly owner: string; readonly draft: unknown } | undefined;

/** A session that ends takes the page with it. This gives the draft back when the same user has signed in again. */
export function useKeptDraft<T>(draft: T | undefined, restore: (draft: T) => void): void {
  const { tenant, name } = usePrincipal();
  const owner = JSON.stringify([tenant, name, useLocation().pathname]);
  useEffect(
    () =>
      onSignedOut(() => {
        kept = draft === undefined ? undefined : { owner, draft };
      }),
    [owner, draft],
  );
  useEffect(() => {
    if (kept?.owner === owner) {
      restore(kept.draft as T);
    }
    kept = undefined;
  }, [owner, restore]);
}
