/** A cluster of one machine and one of three are left alone, and then take changes. */
import type { MaintenanceWindow } from '../../../src/domain/clusters/maintenance-window';
import { DAY_MS } from '../../../src/domain/shared/units';
import type { NamedScenario } from '../scenario';
import { T0 } from '../universe/world';
import type { IdleMonths } from './idle-months';
import type { Change } from './take-changes';

const WEEKLY: MaintenanceWindow = {
  days: ['sun'],
  start: '02:00',
  timeZone: 'Europe/Berlin',
  durationSeconds: 4 * 3_600,
  excludedDates: [],
};

const closedOnDays = (first: number, count: number): MaintenanceWindow => ({
  ...WEEKLY,
  excludedDates: Array.from({ length: count }, (_, index) =>
    new Date(T0 + (first + index) * DAY_MS).toISOString().slice(0, 10),
  ),
});

const NONE = { reboots: 0, replacements: 0 };
const ONCE = [
  { reboots: 0, replacements: 1 },
  { reboots: 3, replacements: 0 },
];

const CASES: Readonly<Record<string, IdleMonths>> = {
  'Clusters that nobody touches for 400 days restart only in their window, and then take patches': {
    days: 400,
    changes: ['patch', 'upgradeKubernetes', 'upgradeTalos'],
    window: WEEKLY,
    renewals: [
      { reboots: 0, replacements: 2 },
      { reboots: 6, replacements: 0 },
    ],
  },
  'Clusters without a window are renewed after a notice': { ageDays: 160, days: 24, renewals: ONCE },
  'Clusters whose window stays closed around the deadline are renewed in its last opening': {
    ageDays: 157,
    days: 28,
    window: closedOnDays(12, 30),
    renewals: ONCE,
  },
  'Clusters whose window does not open in time alert their tenants': {
    ageDays: 170,
    days: 15,
    window: closedOnDays(0, 40),
    renewals: [NONE, NONE],
    alert: 'tenant-action',
  },
  'Machines that are first seen with stale pod statuses get a notice, and are renewed in the window': {
    ageDays: 400,
    days: 25,
    window: WEEKLY,
    renewals: ONCE,
  },
  'Paused clusters alert their tenants before their pod statuses go stale': {
    ageDays: 355,
    days: 12,
    hindrance: 'pause',
    changes: ['upgradeKubernetes'],
    renewals: [NONE, NONE],
    alert: 'tenant-action',
  },
  'A freeze defers renewals, and alerts the operators': {
    ageDays: 172,
    days: 12,
    hindrance: 'freeze',
    renewals: [NONE, NONE],
    alert: 'operator-action',
  },
  'An only machine reboots if its provider is full': {
    ageDays: 165,
    days: 20,
    window: WEEKLY,
    hindrance: 'fullProvider',
    renewals: [
      { reboots: 1, replacements: 0 },
      { reboots: 3, replacements: 0 },
    ],
  },
  'An only machine keeps running if its successors fail, and the operators are alerted': {
    ageDays: 165,
    days: 20,
    window: WEEKLY,
    hindrance: 'brokenSuccessors',
    renewals: [NONE, { reboots: 3, replacements: 0 }],
    alert: 'operator-action',
  },
};

const CHANGES: readonly Change[] = ['upgradeKubernetes', 'upgradeTalos', 'resize', 'rotateCa', 'patch'];

/** Each change comes before the renewal is due. */
const STALE_CASES = CHANGES.map((change): [string, IdleMonths] => [
  `Clusters with stale pod statuses take the change ${change}`,
  { ageDays: 400, days: 0.5, window: WEEKLY, renewals: [NONE, NONE], changes: [change] },
]);

export const IDLE_SCENARIOS: readonly NamedScenario[] = [...Object.entries(CASES), ...STALE_CASES].map(
  ([name, idle], seed) => ({
    name,
    scenario: {
      seed,
      lagMs: 5_000,
      clusters: [
        { size: 'xs', workers: 0, isHidden: true },
        { size: 'm', workers: 0, isHidden: true },
      ],
      incidents: [],
      isUnattended: true,
      idle,
    },
  }),
);
