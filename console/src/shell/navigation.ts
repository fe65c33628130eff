/** Navigation entries, shared by the sidebar and the command palette. */
import {
  IconAlertTriangle,
  IconArchive,
  IconStairsUp,
  IconBell,
  IconBolt,
  IconBuilding,
  IconChartLine,
  IconClock,
  IconHeartbeat,
  IconHome,
  IconKey,
  IconLifebuoy,
  IconListDetails,
  IconPlus,
  IconRuler2,
  IconServer,
  IconServer2,
  IconSettings,
  IconTopologyStar3,
  IconVersions,
  type Icon,
} from '@tabler/icons-react';

export interface Destination {
  readonly label: string;
  readonly to: string;
  readonly icon: Icon;
  /** Active only on an exact match, because its path is a prefix of the others. */
  readonly isHome?: boolean;
  /** Extra search keywords. */
  readonly also?: string;
  /** The destination appears only in the command palette. */
  readonly isHidden?: boolean;
}
export type Destinations = readonly (readonly Destination[])[];

export const tenantDestinations = (tenant: string): Destinations => {
  const to = (path: string): string => `/t/${tenant}${path}`;
  return [
    [
      { label: 'Home', to: to(''), icon: IconHome, isHome: true },
      { label: 'Clusters', to: to('/clusters'), icon: IconTopologyStar3, also: 'control planes' },
      {
        label: 'New cluster',
        to: to('/new-cluster'),
        icon: IconPlus,
        also: 'create template',
        isHidden: true,
      },
      { label: 'Machines', to: to('/machines'), icon: IconServer, also: 'workers classes providers' },
      { label: 'Backups', to: to('/backups'), icon: IconArchive, also: 'etcd restore' },
      { label: 'Usage', to: to('/usage'), icon: IconClock, also: 'hours billing csv' },
    ],
    [
      { label: 'Access', to: to('/access'), icon: IconKey, also: 'members roles tokens invite' },
      { label: 'Notifications', to: to('/notifications'), icon: IconBell, also: 'webhooks slack alerts' },
      { label: 'Audit', to: to('/audit'), icon: IconListDetails, also: 'log trail history' },
      { label: 'Support access', to: to('/support'), icon: IconLifebuoy, also: 'consent staff' },
    ],
  ];
};

export const platformDestinations: Destinations = [
  [
    { label: 'Fleet', to: '/platform', icon: IconHeartbeat, isHome: true, also: 'health queue agents lag' },
    { label: 'Clusters', to: '/platform/clusters', icon: IconTopologyStar3, also: 'all tenants' },
    { label: 'Monitoring', to: '/platform/monitoring', icon: IconChartLine, also: 'metrics availability' },
    { label: 'Stuck', to: '/platform/stuck', icon: IconAlertTriangle, also: 'orphans waiting' },
    { label: 'Tenants', to: '/platform/tenants', icon: IconBuilding, also: 'support sessions quota' },
    { label: 'Usage', to: '/platform/usage', icon: IconClock, also: 'hours billing csv' },
    {
      label: 'Providers',
      to: '/platform/providers',
      icon: IconServer2,
      also: 'agents machines offered classes',
    },
    { label: 'Staff', to: '/platform/staff', icon: IconKey, also: 'operators roles tokens invite' },
    { label: 'Upgrades', to: '/platform/upgrades', icon: IconStairsUp, also: 'stages canary rollout' },
    { label: 'Sizes', to: '/platform/sizes', icon: IconRuler2, also: 'tiers control planes etcd quota' },
    { label: 'Standbys', to: '/platform/standbys', icon: IconBolt, also: 'pools warm control planes' },
    { label: 'Versions', to: '/platform/versions', icon: IconVersions, also: 'releases policy talos' },
    { label: 'Notifications', to: '/platform/notifications', icon: IconBell, also: 'webhooks slack alerts' },
    { label: 'Platform', to: '/platform/installation', icon: IconSettings, also: 'freeze read-only' },
    { label: 'Audit', to: '/platform/audit', icon: IconListDetails, also: 'log trail history' },
  ],
];
