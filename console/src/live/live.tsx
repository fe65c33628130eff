import { useQueryClient, type QueryClient } from '@tanstack/react-query';
import {
  createContext,
  useContext,
  useEffect,
  useMemo,
  useState,
  useSyncExternalStore,
  type ReactNode,
} from 'react';
import { Feed } from './feed';
import { outdatedBy, patchCaches, type Key } from './patch-caches';
import { refresh } from './refresh';

const FeedContext = createContext<Feed | undefined>(undefined);

export function Live({ tenant, children }: { tenant: string; children: ReactNode }) {
  const queries = useQueryClient();
  const feed = useMemo(() => {
    const again = gatherRefreshes(queries);
    return new Feed(`/api/v1/tenants/${encodeURIComponent(tenant)}/watch?begin=now`, {
      frames: (frames) => {
        patchCaches(queries, tenant, frames);
        again(frames.flatMap((frame) => outdatedBy(tenant, frame)));
      },
      gap: () => again([[tenant]]),
      roleChanged: () => again([['session'], [tenant]]),
    });
  }, [queries, tenant]);
  useEffect(() => feed.start(), [feed]);
  return <FeedContext value={feed}>{children}</FeedContext>;
}

const REFRESH_MS = 1000;

/** Batches invalidations, so each active query refetches at most once a second. */
function gatherRefreshes(queries: QueryClient): (keys: readonly Key[]) => void {
  const waiting = new Map<string, Key>();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const flush = (): void => {
    timer = undefined;
    for (const queryKey of waiting.values()) {
      void refresh(queries, queryKey);
    }
    waiting.clear();
  };
  return (keys) => {
    keys.forEach((key) => waiting.set(JSON.stringify(key), key));
    timer ??= keys.length > 0 ? setTimeout(flush, REFRESH_MS) : undefined;
  };
}

export interface Pause {
  readonly since: number;
  readonly retry: () => void;
}

/** The pause in live updates; undefined while connected and for the first 2 seconds of a disconnect. */
export function usePause(): Pause | undefined {
  const feed = useContext(FeedContext);
  const phase = useSyncExternalStore(
    feed?.subscribe ?? noSubscription,
    () => feed?.read().phase ?? 'connecting',
  );
  const [isLong, setLong] = useState(false);
  useEffect(() => {
    const timer = phase === 'paused' ? setTimeout(() => setLong(true), 2000) : undefined;
    return () => {
      clearTimeout(timer);
      setLong(false);
    };
  }, [phase]);
  return feed === undefined || phase !== 'paused' || !isLong
    ? undefined
    : { since: feed.read().lastMessageAt, retry: () => feed.retry() };
}

const noSubscription = () => () => undefined;
