import { MantineProvider } from '@mantine/core';
import { QueryClientProvider } from '@tanstack/react-query';
import { createBrowserRouter, RouterProvider } from 'react-router';
import { lazy, Suspense } from 'react';
import { takeInvitation } from '../api/login';
import { queries } from '../api/queries';
import { basename } from '../api/support-context';
import { isManualUrl } from '../manual/paths';
import { nonce } from '../theme/nonce';
import { theme } from '../theme/theme';
import { loadChunk } from '../ui/load-chunk';
import { Loading } from '../ui/page';
import { FailedAction } from './failed-action';
import { manualRoutes, routes } from './routes';
import { SessionGate } from './session-gate';

const AcceptInvitation = lazy(() =>
  loadChunk(import('./accept-invitation').then((m) => ({ default: m.AcceptInvitation }))),
);

const invitation = takeInvitation();
// Opening a link in a tab that already shows the start page changes only the fragment.
addEventListener('hashchange', () => location.hash.startsWith('#invitation=') && location.reload());

const isManual = isManualUrl(location.pathname);
const router = createBrowserRouter(isManual ? manualRoutes : routes, { basename });

function Content() {
  if (invitation !== undefined) {
    return (
      <Suspense fallback={<Loading />}>
        <AcceptInvitation code={invitation} />
      </Suspense>
    );
  }
  const pages = <RouterProvider router={router} />;
  return isManual ? pages : <SessionGate>{pages}</SessionGate>;
}

export function App() {
  return (
    <MantineProvider theme={theme} defaultColorScheme="auto" getStyleNonce={() => nonce}>
      <QueryClientProvider client={queries}>
        <Content />
        <FailedAction />
      </QueryClientProvider>
    </MantineProvider>
  );
}
