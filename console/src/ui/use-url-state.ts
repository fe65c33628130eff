import { useCallback, useMemo } from 'react';
import { useSearchParams } from 'react-router';

/** Page state stored in the query string, so links can be shared. */
export type UrlState<K extends string> = Readonly<Partial<Record<K, string>>>;

const urlState = <K extends string>(given: URLSearchParams, names: readonly K[]): UrlState<K> =>
  Object.fromEntries(
    names.flatMap((name) => {
      const value = given.get(name);
      return value === null || value === '' ? [] : [[name, value]];
    }),
  ) as UrlState<K>;

export function useUrlState<K extends string>(
  names: readonly K[],
): [UrlState<K>, (change: Partial<Record<K, string | undefined>>) => void] {
  const [params, setParams] = useSearchParams();
  const text = params.toString();
  // oxlint-disable-next-line react/exhaustive-deps -- callers pass a constant list of names
  const state = useMemo(() => urlState(new URLSearchParams(text), names), [text]);
  const change = useCallback(
    (wanted: Partial<Record<K, string | undefined>>) =>
      setParams(
        (before) => {
          const next = new URLSearchParams(before);
          for (const [name, value] of Object.entries<string | undefined>(wanted)) {
            if (value === undefined || value === '') {
              next.delete(name);
            } else {
              next.set(name, value);
            }
          }
          return next;
        },
        { replace: true },
      ),
    [setParams],
  );
  return [state, change];
}
