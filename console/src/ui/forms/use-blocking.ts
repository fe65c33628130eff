import { createContext, use, useLayoutEffect } from 'react';

export const SetBlocked = createContext<(isBlocked: boolean) => void>(() => undefined);

/** Keeps the enclosing dialog from being confirmed, for example until its preview has loaded. */
export function useBlocking(isBlocked: boolean): void {
  const setBlocked = use(SetBlocked);
  useLayoutEffect(() => {
    setBlocked(isBlocked);
    return () => setBlocked(false);
  }, [isBlocked, setBlocked]);
}
