/** Navigation entries, shared by the sidebar and the command palette. */
import type { Needs } from '../api/permissions';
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
} from '../ui/icons';

export interface Destination {
  readonly label: string;
  readonly to: string;
  readonly icon: Icon;
  /** Active only on an exact match, because its path is a prefix of the others. */
  readonly isHome?: boolean;
  /** The entry is hidden from roles without this permission. */
  readonly needs?: Needs;
  /** Extra search keywords. */
  readonly also?: string;
  /** The destination appears only in the command palette. */
  readonly isHidden?: boolean;
}
interface DestinationGroup {
  /** The first group has no title. */
  readonly title?: string;
  readonly entries: readonly Destination[];
}
export type Destinations = readonly DestinationGroup[];

export const guestDestinations = (tenant: string): Destinations => [
  { entries: [{ label: 'Clusters', to: `/t/${tenant}`, icon: IconTopologyStar3 }] },
];

export const tenantDestinations = (tenant: string): Destinations => {
  const to = (path: string): string => `/t/${tenant}${path}`;
  return [
    {
      entries: [
        { label: 'Home', to: to(''), icon: IconHome, isHome: true },
        { label: 'Clusters', to: to('/clusters'), icon: IconTopologyStar3, also: 'control planes' },
        {
          label: 'New cluster',
          to: to('/new-cluster'),
          needs: ['cluster', 'create'],
          icon: IconPlus,
          also: 'create template',
          isHidden: true,
        },
        {
          label: 'Machines',
          to: to('/machines'),
          needs: ['machine', 'list'],
          icon: IconServer,
          also: 'workers classes providers',
        },
        {
          label: 'Backups',
          to: to('/backups'),
          needs: ['backup', 'list'],
          icon: IconArchive,
          also: 'etcd restore',
        },
        {
          label: 'Usage',
          to: to('/usage'),
          needs: ['usage', 'get'],
          icon: IconClock,
          also: 'hours billing csv',
        },
        {
          label: 'Quota',
          to: to('/quota'),
          needs: ['quota', 'get'],
          icon: IconRuler2,
          also: 'quotas limits',
        },
      ],
    },
    {
      title: 'Administration',
      entries: [
        {
          label: 'Access',
          to: to('/access'),
          needs: ['access', 'list'],
          icon: IconKey,
          also: 'members roles tokens invite',
        },
        {
          label: 'Notifications',
          to: to('/notifications'),
          needs: ['webhook', 'list'],
          icon: IconBell,
          also: 'webhooks slack alerts',
        },
        {
          label: 'Audit',
          to: to('/audit'),
          needs: ['audit', 'list'],
          icon: IconListDetails,
          also: 'log trail history',
        },
        {
          label: 'Support access',
          to: to('/support'),
          needs: ['support-session', 'list'],
          icon: IconLifebuoy,
          also: 'consent staff',
        },
      ],
    },
  ];
};

export const platformDestinations: Destinations = [
  {
    entries: [
      {
        label: 'Fleet',
        to: '/platform',
        needs: ['fleet', 'get'],
        icon: IconHeartbeat,
        isHome: true,
        also: 'health queue agents lag',
      },
      {
        label: 'Clusters',
        to: '/platform/clusters',
        needs: ['fleet', 'get'],
        icon: IconTopologyStar3,
        also: 'all tenants',
      },
      {
        label: 'Monitoring',
        to: '/platform/monitoring',
        needs: ['fleet', 'get'],
        icon: IconChartLine,
        also: 'metrics availability',
      },
      {
        label: 'Stuck',
        to: '/platform/stuck',
        needs: ['stuck-object', 'list-all'],
        icon: IconAlertTriangle,
        also: 'orphans waiting',
      },
      {
        label: 'Jobs',
        to: '/platform/jobs',
        needs: ['installation', 'get'],
        icon: IconListDetails,
        also: 'queues bullmq backlog periodic workers',
        isHidden: true,
      },
      {
        label: 'Kernel logs',
        to: '/platform/kernel-logs',
        needs: ['kernel-log', 'list'],
        icon: IconListDetails,
        also: 'machines dmesg installation',
        isHidden: true,
      },
    ],
  },
  {
    title: 'Accounts',
    entries: [
      { label: 'Tenants', to: '/platform/tenants', icon: IconBuilding, also: 'support sessions quota' },
      {
        label: 'Tenant access',
        to: '/platform/access',
        needs: ['access', 'list-all'],
        icon: IconKey,
        also: 'people offboarding revoke',
        isHidden: true,
      },
      {
        label: 'Usage',
        to: '/platform/usage',
        needs: ['fleet', 'get'],
        icon: IconClock,
        also: 'hours billing csv',
      },
    ],
  },
  {
    title: 'Infrastructure',
    entries: [
      {
        label: 'Providers',
        to: '/platform/providers',
        needs: ['provider', 'list'],
        icon: IconServer2,
        also: 'agents machines offered classes',
      },
      {
        label: 'Sizes',
        to: '/platform/sizes',
        needs: ['size', 'list'],
        icon: IconRuler2,
        also: 'tiers control planes etcd quota',
      },
      {
        label: 'Standbys',
        to: '/platform/standbys',
        needs: ['standby-pool', 'list'],
        icon: IconBolt,
        also: 'pools warm control planes',
      },
      {
        label: 'Versions',
        to: '/platform/versions',
        needs: ['release', 'list'],
        icon: IconVersions,
        also: 'releases policy talos',
      },
      {
        label: 'Upgrades',
        to: '/platform/upgrades',
        needs: ['fleet', 'get'],
        icon: IconStairsUp,
        also: 'stages canary rollout',
      },
    ],
  },
  {
    title: 'Administration',
    entries: [
      {
        label: 'Staff',
        to: '/platform/staff',
        needs: ['access', 'list'],
        icon: IconKey,
        also: 'operators roles tokens invite',
      },
      {
        label: 'Notifications',
        to: '/platform/notifications',
        needs: ['webhook', 'list'],
        icon: IconBell,
        also: 'webhooks slack alerts',
      },
      {
        label: 'Platform',
        to: '/platform/installation',
        needs: ['installation', 'get'],
        icon: IconSettings,
        also: 'freeze read-only',
      },
      {
        label: 'Audit',
        to: '/platform/audit',
        needs: ['audit', 'list'],
        icon: IconListDetails,
        also: 'log trail history',
      },
    ],
  },
];
