/** The route table. Pages load lazily, except for the cluster list. */
import type { ComponentType } from 'react';
import { Link, Navigate, Outlet, useParams, type RouteObject } from 'react-router';
import { useRefusals, type Needs } from '../api/permissions';
import { PLATFORM } from '../api/platform';
import { ClustersPage } from '../pages/clusters/clusters-page';
import { loadChunk } from '../ui/load-chunk';
import { Empty, Loading, Page } from '../ui/page';
import { Frame } from './frame';
import { LeaveGuard } from './leave-guard';
import { platformDestinations } from './navigation';
import { RouteError } from './route-error';
import { usePrincipal } from './session-gate';
import { TenantFrame } from './tenant-frame';

/** `needs` is the permission required to view the page. */
const page =
  (load: () => Promise<ComponentType>, needs?: Needs) => async (): Promise<{ Component: ComponentType }> => {
    const Shown = await loadChunk(load());
    return { Component: needs === undefined ? Shown : () => <Allowed needs={needs} page={Shown} /> };
  };

/** Checks the permission first, so that opening a page adds no denied requests to the audit log. */
function Allowed({ needs: [resource, verb], page: Shown }: { needs: Needs; page: ComponentType }) {
  const { tenant = PLATFORM } = useParams();
  const refused = useRefusals(tenant)(resource, verb);
  return refused === undefined ? (
    <Shown />
  ) : (
    <Page title="Access denied">
      <Empty title="You do not have permission to view this page">{refused}</Empty>
    </Page>
  );
}

/** Tenants and platform operators see the same pages. */
const observability: RouteObject[] = [
  {
    path: 'monitoring',
    lazy: page(() => import('../pages/monitoring/monitoring-page').then((m) => m.MonitoringPage)),
  },
  { path: 'logs', lazy: page(() => import('../pages/logs/logs-page').then((m) => m.LogsPage)) },
];

const tenantAccess = page(
  () => import('../pages/access/access-page').then((m) => m.TenantAccessPage),
  ['access', 'list-all'],
);

const notifications: RouteObject = {
  path: 'notifications',
  lazy: page(
    () => import('../pages/notifications/notifications-page').then((m) => m.NotificationsPage),
    ['webhook', 'list'],
  ),
};

const ofCluster: RouteObject[] = [
  { index: true, lazy: page(() => import('../pages/clusters/overview-page').then((m) => m.OverviewPage)) },
  {
    path: 'machines',
    lazy: page(() => import('../pages/clusters/machines/machines-page').then((m) => m.MachinesPage)),
  },
  {
    path: 'machines/:machine',
    lazy: page(() => import('../pages/clusters/machines/machine-page').then((m) => m.MachinePage)),
  },
  ...observability,
  { path: 'config', lazy: page(() => import('../pages/templates/config-page').then((m) => m.ConfigPage)) },
  {
    path: 'settings/platform',
    lazy: page(() => import('../pages/clusters/platform-settings-page').then((m) => m.PlatformSettingsPage)),
  },
  {
    path: 'upgrades',
    lazy: page(() => import('../pages/upgrades/upgrades-page').then((m) => m.UpgradesPage)),
  },
  { path: 'backups', lazy: page(() => import('../pages/backups/backups-page').then((m) => m.BackupsPage)) },
  {
    path: 'timeline',
    lazy: page(() => import('../pages/events/timeline-page').then((m) => m.TimelinePage)),
  },
  {
    path: 'settings',
    lazy: page(() => import('../pages/clusters/settings-page').then((m) => m.SettingsPage)),
  },
];

const ofTenant: RouteObject[] = [
  { index: true, lazy: page(() => import('../pages/clusters/home/home-page').then((m) => m.HomePage)) },
  { path: 'clusters', element: <ClustersPage /> },
  {
    path: 'new-cluster',
    lazy: page(() => import('../pages/templates/create-page').then((m) => m.CreatePage)),
  },
  {
    path: 'clusters/:cluster',
    lazy: page(() => import('../pages/clusters/cluster-frame').then((m) => m.ClusterFrame)),
    children: ofCluster,
  },
  {
    path: 'machines',
    lazy: page(
      () => import('../pages/machines/machines-page').then((m) => m.OwnMachinesPage),
      ['machine', 'list'],
    ),
  },
  {
    path: 'machines/add',
    lazy: page(
      () => import('../pages/join-tokens/add-machines-page').then((m) => m.AddMachinesPage),
      ['machine-join-token', 'list'],
    ),
  },
  {
    path: 'machines/:machine',
    lazy: page(
      () => import('../pages/machines/own-machine-page').then((m) => m.OwnMachinePage),
      ['machine', 'list'],
    ),
  },
  {
    path: 'backups',
    lazy: page(
      () => import('../pages/backups/all-backups-page').then((m) => m.AllBackupsPage),
      ['backup', 'list'],
    ),
  },
  {
    path: 'usage',
    lazy: page(() => import('../pages/usage/usage-page').then((m) => m.UsagePage), ['usage', 'get']),
  },
  {
    path: 'quota',
    lazy: page(() => import('../pages/quota/quota-page').then((m) => m.QuotaPage), ['quota', 'get']),
  },
  notifications,
  {
    path: 'access',
    lazy: page(() => import('../pages/access/access-page').then((m) => m.AccessPage), ['access', 'list']),
  },
  { path: 'audit', lazy: page(() => import('../pages/audit/audit-page').then((m) => m.AuditPage)) },
  {
    path: 'support',
    lazy: page(
      () => import('../pages/support/support-page').then((m) => m.SupportPage),
      ['support-session', 'list'],
    ),
  },
  { path: '*', element: <NotFound /> },
];

const ofControlPlane: RouteObject[] = [
  {
    index: true,
    lazy: page(() =>
      import('../pages/clusters/control-plane/overview-page').then((m) => m.PlaneOverviewPage),
    ),
  },
  {
    path: 'requests',
    lazy: page(() =>
      import('../pages/clusters/control-plane/requests-page').then((m) => m.PlaneRequestsPage),
    ),
  },
  {
    path: 'patches',
    lazy: page(() => import('../pages/clusters/control-plane/patches-page').then((m) => m.PlanePatchesPage)),
  },
  ...observability,
  {
    path: 'backups',
    lazy: page(() => import('../pages/clusters/control-plane/backups-page').then((m) => m.PlaneBackupsPage)),
  },
  {
    path: 'timeline',
    lazy: page(() => import('../pages/events/timeline-page').then((m) => m.TimelinePage), ['event', 'list']),
  },
];

const ofPlatform: RouteObject[] = [
  {
    index: true,
    lazy: page(() => import('../pages/fleet/fleet-page').then((m) => m.FleetPage), ['fleet', 'get']),
  },
  {
    path: 'clusters',
    lazy: page(
      () => import('../pages/fleet/fleet-clusters-page').then((m) => m.FleetClustersPage),
      ['fleet', 'get'],
    ),
  },
  {
    path: 'clusters/:account/:cluster',
    lazy: page(
      () => import('../pages/clusters/control-plane/control-plane-frame').then((m) => m.ControlPlaneFrame),
      ['control-plane', 'get'],
    ),
    children: ofControlPlane,
  },
  {
    path: 'kernel-logs',
    lazy: page(
      () => import('../pages/logs/kernel-logs-page').then((m) => m.KernelLogsPage),
      ['kernel-log', 'list'],
    ),
  },
  {
    path: 'operations',
    lazy: page(
      () => import('../pages/fleet/fleet-operations-page').then((m) => m.FleetOperationsPage),
      ['fleet', 'get'],
    ),
  },
  {
    path: 'upgrades',
    lazy: page(
      () => import('../pages/fleet-upgrades/fleet-upgrades-page').then((m) => m.FleetUpgradesPage),
      ['fleet', 'get'],
    ),
  },
  {
    path: 'upgrades/:upgrade',
    lazy: page(
      () => import('../pages/fleet-upgrades/fleet-upgrade-page').then((m) => m.FleetUpgradePage),
      ['fleet', 'get'],
    ),
  },
  {
    path: 'stuck',
    lazy: page(
      () => import('../pages/stuck/stuck-page').then((m) => m.StuckPage),
      ['stuck-object', 'list-all'],
    ),
  },
  {
    path: 'monitoring',
    lazy: page(
      () => import('../pages/monitoring/fleet-monitoring-page').then((m) => m.FleetMonitoringPage),
      ['fleet', 'get'],
    ),
  },
  {
    path: 'usage',
    lazy: page(() => import('../pages/usage/usage-page').then((m) => m.UsagePage), ['fleet', 'get']),
  },
  { path: 'tenants', lazy: page(() => import('../pages/tenancy/tenants-page').then((m) => m.TenantsPage)) },
  {
    path: 'tenants/:account',
    lazy: page(() => import('../pages/tenancy/tenant-page').then((m) => m.TenantPage)),
  },
  notifications,
  {
    path: 'staff',
    lazy: page(() => import('../pages/access/access-page').then((m) => m.AccessPage), ['access', 'list']),
  },
  { path: 'access', lazy: tenantAccess },
  { path: 'tenants/:account/access', lazy: tenantAccess },
  {
    path: 'providers',
    lazy: page(
      () => import('../pages/providers/providers-page').then((m) => m.ProvidersPage),
      ['provider', 'list'],
    ),
  },
  {
    path: 'providers/:provider',
    lazy: page(
      () => import('../pages/providers/provider-page').then((m) => m.ProviderPage),
      ['provider-agent', 'list'],
    ),
  },
  {
    path: 'providers/:provider/requests',
    lazy: page(
      () => import('../pages/providers/provider-requests-page').then((m) => m.ProviderRequestsPage),
      ['fleet', 'get'],
    ),
  },
  {
    path: 'jobs',
    lazy: page(
      () => import('../pages/installation/jobs-page').then((m) => m.JobsPage),
      ['installation', 'get'],
    ),
  },
  {
    path: 'providers/:provider/rollouts/:upgrade',
    lazy: page(
      () => import('../pages/fleet-upgrades/fleet-upgrade-page').then((m) => m.FleetUpgradePage),
      ['fleet', 'get'],
    ),
  },
  {
    path: 'sizes',
    lazy: page(() => import('../pages/sizes/sizes-page').then((m) => m.SizesPage), ['size', 'list']),
  },
  {
    path: 'standbys',
    lazy: page(
      () => import('../pages/standbys/standbys-page').then((m) => m.StandbysPage),
      ['standby-pool', 'list'],
    ),
  },
  {
    path: 'versions',
    lazy: page(
      () => import('../pages/releases/versions-page').then((m) => m.VersionsPage),
      ['release', 'list'],
    ),
  },
  {
    path: 'installation',
    lazy: page(
      () => import('../pages/installation/installation-page').then((m) => m.InstallationPage),
      ['installation', 'get'],
    ),
  },
  {
    path: 'audit/:account?',
    lazy: page(() => import('../pages/audit/audit-page').then((m) => m.AuditPage)),
  },
  { path: '*', element: <NotFound /> },
];

export const routes: RouteObject[] = [
  {
    element: (
      <>
        <Outlet />
        <LeaveGuard />
      </>
    ),
    errorElement: <RouteError />,
    hydrateFallbackElement: <Loading />,
    children: [
      { path: '/', element: <Start /> },
      {
        path: '/t/:tenant',
        element: <TenantFrame />,
        children: [{ errorElement: <RouteError />, children: ofTenant }],
      },
      {
        path: '/platform',
        element: <Frame account="platform" destinations={platformDestinations} />,
        children: [{ errorElement: <RouteError />, children: ofPlatform }],
      },
      {
        path: '*',
        element: (
          <main>
            <NotFound />
          </main>
        ),
      },
    ],
  },
];

/** The manual needs no session, so it has a router of its own. */
export const manualRoutes: RouteObject[] = [
  {
    path: '/manual/*',
    errorElement: <RouteError />,
    hydrateFallbackElement: <Loading />,
    lazy: () =>
      loadChunk(
        import('../manual/manual-page').then((m) => ({ Component: m.ManualPage, loader: m.loadManual })),
      ),
  },
];

function Start() {
  const { tenant, role } = usePrincipal();
  // Auditors cannot view the fleet page.
  const home = role === 'platform-auditor' ? '/platform/audit' : '/platform';
  return <Navigate to={role.startsWith('platform-') ? home : `/t/${tenant}`} replace />;
}

function NotFound() {
  return (
    <Page title="Page not found">
      <Empty title="Check the URL" action={<Link to="/">Go to the home page</Link>} />
    </Page>
  );
}
