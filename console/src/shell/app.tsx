import { MantineProvider } from '@mantine/core';
import { QueryClientProvider } from '@tanstack/react-query';
import { createBrowserRouter, RouterProvider } from 'react-router';
import { basename } from '../api/support-context';
import { queries } from '../api/queries';
import { nonce } from '../theme/nonce';
import { theme } from '../theme/theme';
import { routes } from './routes';
import { SessionGate } from './session-gate';

const router = createBrowserRouter(routes, { basename });

export function App() {
  return (
    <MantineProvider theme={theme} defaultColorScheme="auto" getStyleNonce={() => nonce}>
      <QueryClientProvider client={queries}>
        <SessionGate>
          <RouterProvider router={router} />
        </SessionGate>
      </QueryClientProvider>
    </MantineProvider>
  );
}
