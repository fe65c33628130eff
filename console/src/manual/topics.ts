import { guideUrl } from './paths';

/** The topic in docs/how-to for each page of the console. The first pattern that matches the path decides. */
export const TOPICS: readonly (readonly [pattern: RegExp, topic: string])[] = [
  // These end in a name, which could be that of a page.
  [/^\/t\/[^/]+$/, 'console.md'],
  [/^\/t\/[^/]+\/clusters\/[^/]+$/, 'monitoring.md#read-the-verdict'],
  [/^\/t\/[^/]+\/clusters\/[^/]+\/machines\/./, 'operate.md#check-machine-health'],
  [/^\/platform\/clusters\/[^/]+\/[^/]+(\/backups)?$/, 'repair-a-control-plane.md'],
  [/^\/platform\/(clusters|providers)\/.+\/requests$/, 'inspect-the-platform.md#machine-requests'],
  [/^\/platform\/clusters\/.+\/patches$/, 'inspect-the-platform.md#read-only-patches'],
  [/^\/platform\/jobs/, 'inspect-the-platform.md#queues-and-periodic-jobs'],
  [/\/settings\/platform$/, 'config-rollouts.md#see-what-each-machine-has'],
  [/^\/platform\/tenants/, 'tenants.md'],
  [/^\/platform\/providers\/[^/]+\/rollouts/, 'move.md'],
  [/^\/platform\/providers\/./, 'capacity.md'],
  [/^\/platform\/providers/, 'offer-workers.md'],
  [/^\/platform\/audit|^\/t\/[^/]+\/audit$/, 'audit-log.md'],

  [/^\/platform(\/(clusters|operations|monitoring))?$/, 'fleet.md#check-fleet-health'],
  [/^\/platform\/kernel-logs/, 'repair-a-control-plane.md#read-a-kernel-log'],
  [/^\/platform\/stuck/, 'operate.md#troubleshoot-stuck-clusters'],
  [/^\/platform\/upgrades/, 'fleet-upgrades.md'],
  [/^\/platform\/installation/, 'fleet.md#show-platform-settings'],
  [/^\/platform\/sizes/, 'choose-a-size.md#manage-sizes-as-a-platform-operator'],
  [/^\/platform\/standbys/, 'standbys.md'],
  [/^\/platform\/staff/, 'tenants.md#add-an-operator'],
  [/^\/platform\/versions/, 'fleet-upgrades.md#set-a-version-policy'],

  [/^\/t\/[^/]+\/machines\/add$/, 'machines.md#join-a-machine'],
  [/^\/t\/[^/]+\/machines/, 'machines.md'],
  [/\/machines$/, 'pools.md'],
  [/\/(new-cluster|config)$/, 'templates.md'],
  [/\/monitoring$/, 'monitoring.md'],
  [/\/logs$/, 'monitoring.md#read-logs'],
  [/\/upgrades$/, 'upgrades.md'],
  [/\/timeline$/, 'operate.md#view-the-timeline'],
  [/\/settings$/, 'upgrades.md#set-a-maintenance-window'],
  [/\/backups$/, 'backups.md'],
  [/\/usage$/, 'usage.md'],
  [/\/quota$/, 'usage.md#see-your-quota'],
  [/\/notifications$/, 'notifications.md'],
  [/\/access$/, 'users.md'],
  [/\/support$/, 'support.md'],
  [/./, 'console.md'],
];

export const PRIVATE_CA = guideUrl('https.md#a-private-ca');
export const SIGN_IN_HELP = guideUrl('console.md#sign-in');

export const manualUrlFor = (path: string): string =>
  guideUrl(TOPICS.find(([pattern]) => pattern.test(path))?.[1] ?? '');
