/** Shows whether a read is loading, has failed, is stale or is known. Pages derive nothing from data that they lack. */
import type { ReactNode } from 'react';
import { Loading } from './page';
import { ProblemNotice } from './problem-notice';
import classes from './page.module.css';

/** The part of a query's result that says how far it is. With both `data` and `error`, the data is stale. */
export interface Read<T> {
  readonly data: T | undefined;
  readonly error: Error | null;
  readonly refetch: () => unknown;
}

interface ReadStateProps<T> {
  readonly of: Read<T>;
  /** The height of the placeholder. */
  readonly rows?: number | undefined;
}

/** The placeholder or the failure of a read, for a component that renders the data itself. */
export function ReadState<T>({ of: { data, error, refetch }, rows }: ReadStateProps<T>) {
  if (error !== null) {
    return <ProblemNotice error={error} retry={refetch} isStale={data !== undefined} />;
  }
  return data === undefined ? <Loading rows={rows} /> : null;
}

interface KnownProps<T> extends ReadStateProps<T> {
  /** For a value within a line. `FailedReads` then names the failure. */
  readonly inline?: boolean;
  readonly children: (data: T) => ReactNode;
}

export function Known<T>({ of, rows, inline = false, children }: KnownProps<T>) {
  const { data, error } = of;
  if (!inline) {
    return (
      <>
        <ReadState of={of} rows={rows} />
        {data !== undefined && children(data)}
      </>
    );
  }
  if (data !== undefined) {
    return (
      <>
        {children(data)}
        {error !== null && <span className="q-dim"> (may be out of date)</span>}
      </>
    );
  }
  return error === null ? (
    <span className={classes.word} aria-busy="true">
      <span className="q-hidden">Loading</span>
    </span>
  ) : (
    <span className="q-dim">Unknown</span>
  );
}

/** A read of a value that follows from another read's data. */
export const derived = <T, U>({ data, error, refetch }: Read<T>, derive: (data: T) => U): Read<U> => ({
  data: data === undefined ? undefined : derive(data),
  error,
  refetch,
});

/** A read that is known once all of these are. */
export function together<const T extends readonly unknown[]>(
  ...reads: { [K in keyof T]: Read<T[K]> }
): Read<T> {
  const all = reads.map(({ data }) => data);
  return {
    data: all.includes(undefined) ? undefined : (all as unknown as T),
    error: reads.find(({ error }) => error !== null)?.error ?? null,
    refetch: () => reads.map(({ refetch }) => refetch()),
  };
}
