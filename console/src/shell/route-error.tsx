/** The page that replaces one that failed to load. */
import { useEffect } from 'react';
import { useRouteError } from 'react-router';
import { asProblem } from '../api/problem';
import { ChunkLoadError } from '../ui/load-chunk';
import { Page } from '../ui/page';
import { ProblemNotice } from '../ui/problem-notice';

export function RouteError() {
  const error = useRouteError();
  useReloadOnceServed(error instanceof ChunkLoadError || asProblem(error).problem.retryable === true);
  return (
    <Page title="Failed to load page">
      <ProblemNotice error={error} retry={() => location.reload()} />
    </Page>
  );
}

const HEALTH_POLL_MS = 2000;
const RELOADED_AT = 'reloaded-at';

/** Browsers cache failed imports, so reload the page once the server is reachable. */
function useReloadOnceServed(isWanted: boolean): void {
  useEffect(() => {
    // Reload at most once a minute, in case the chunk is permanently missing.
    const isNew = Date.now() - Number(sessionStorage.getItem(RELOADED_AT)) > 60_000;
    if (!isWanted || !isNew) {
      return;
    }
    const look = async (): Promise<void> => {
      const answer = await fetch('/healthz').catch(() => undefined);
      if (answer?.ok === true) {
        sessionStorage.setItem(RELOADED_AT, String(Date.now()));
        location.reload();
      }
    };
    const timer = setInterval(() => void look(), HEALTH_POLL_MS);
    return () => clearInterval(timer);
  }, [isWanted]);
}
