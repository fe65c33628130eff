import { usePrefetchQuery } from '@tanstack/react-query';
import { lazy } from 'react';
import { useParams } from 'react-router';
import { permissionsQuery } from '../api/permissions';
import { Live } from '../live/live';
import { loadChunk } from '../ui/load-chunk';
import { Frame } from './frame';
import { guestDestinations, tenantDestinations } from './navigation';
import { usePrincipal } from './session-gate';
import { SupportBanner } from './support-banner';
import { SuspensionNotice } from './suspension-notice';

const GuestPage = lazy(() =>
  loadChunk(import('../pages/clusters/guest-page').then((m) => ({ default: m.GuestPage }))),
);

export function TenantFrame() {
  const { tenant = '' } = useParams();
  // Almost every page needs the permissions.
  usePrefetchQuery(permissionsQuery(tenant));
  if (usePrincipal().role.endsWith('guest')) {
    return (
      <Frame
        account={tenant}
        destinations={guestDestinations(tenant)}
        banner={<SuspensionNotice tenant={tenant} />}
        onlyPage={<GuestPage />}
      />
    );
  }
  return (
    <Live key={tenant} tenant={tenant}>
      <Frame
        account={tenant}
        destinations={tenantDestinations(tenant)}
        banner={
          <>
            <SupportBanner tenant={tenant} />
            <SuspensionNotice tenant={tenant} />
          </>
        }
      />
    </Live>
  );
}
