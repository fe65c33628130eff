import type { Command, Option } from 'commander';
import type * as maintenance from '../commands/maintenance/maintenance-actions';
import type * as actions from '../commands/templates/setting-actions';
import { CONSENT } from './consent-options';
import { option, group, leaf, required } from './declare-leaf';
import { WAIT } from './template-commands';

const load = (): typeof actions => require('../commands/templates/setting-actions') as typeof actions;
const loadMaintenance = (): typeof maintenance =>
  require('../commands/maintenance/maintenance-actions') as typeof maintenance;

const SETTING = (): Option[] => [
  option('--dry-run', 'show the changes without applying them'),
  ...CONSENT(),
  ...WAIT(),
];

export function declareSettingCommands(cluster: Command): void {
  const set = group(cluster, 'set', 'Set labels, backups, the audit log and other settings');
  leaf(set, {
    usage: 'labels <cluster> <labels...>',
    about: 'Set labels with KEY=VALUE, or remove them with KEY-',
    examples: ['quorate cluster set labels shop team=payments stage-'],
    options: SETTING(),
    run: () => load().labels,
  });
  leaf(set, {
    usage: 'ttl <cluster> <duration|off>',
    about:
      'Set or remove the lifetime, after which the cluster is deleted. A new one counts from now, and a changed one moves the end by the difference.',
    summary: 'Set or remove the lifetime',
    examples: ['quorate cluster set ttl pr-17 8h', 'quorate cluster set ttl pr-17 off'],
    options: SETTING(),
    run: () => load().ttl,
  });
  leaf(set, {
    usage: 'backups <cluster>',
    about: 'Set how often etcd is backed up',
    examples: [
      'quorate cluster set backups shop --interval 1h',
      'quorate cluster set backups shop --interval default',
    ],
    options: [required('--interval <interval>', 'from 5m to 24h, off, or default'), ...SETTING()],
    run: () => load().backups,
  });
  leaf(set, {
    usage: 'upgrade-order <cluster> <order>',
    about: "Make the cluster early, normal or late in the platform's upgrades",
    examples: ['quorate cluster set upgrade-order shop late'],
    options: SETTING(),
    run: () => load().upgradeOrder,
  });
  leaf(set, {
    usage: 'audit-log <cluster> <policy>',
    about: 'Set the Kubernetes audit policy to changes, metadata, bodies or off',
    examples: [
      'quorate cluster set audit-log shop changes --dry-run',
      'quorate cluster set audit-log shop off',
    ],
    options: SETTING(),
    run: () => load().auditLog,
  });
  leaf(set, {
    usage: 'workload-identity <cluster> <on|off>',
    about: 'Give service-account tokens a public issuer',
    examples: ['quorate cluster set workload-identity shop on'],
    options: SETTING(),
    run: () => load().workloadIdentity,
  });
  leaf(set, {
    usage: 'authorized-networks <cluster> <cidr...>',
    about: 'Replace the list of networks that may reach the Kubernetes API, or allow all',
    examples: [
      'quorate cluster set authorized-networks shop 192.0.2.0/24 2001:db8::/32',
      'quorate cluster set authorized-networks shop all',
    ],
    options: SETTING(),
    run: () => load().authorizedNetworks,
  });
}

export function declareWindowCommands(cluster: Command): void {
  const window = group(cluster, 'window', 'Manage the maintenance window and planned upgrades');
  leaf(window, {
    usage: 'show <cluster>',
    about: 'Show the maintenance window, and the upgrades that the platform plans',
    examples: ['quorate cluster window show shop'],
    run: () => loadMaintenance().maintenance(),
  });
  leaf(window, {
    usage: 'set <cluster>',
    about: 'Set the maintenance window; flags that are left out keep their values',
    examples: [
      'quorate cluster window set shop --days sat,sun --start 02:00 --time-zone Europe/Berlin',
      'quorate cluster window set shop --exclude-dates 2027-12-24,2027-12-31',
    ],
    options: [
      option('--days <days>', 'comma-separated, from mon to sun; every day for a new window'),
      option('--start <time>', 'local time on a 24-hour clock, such as 02:00'),
      option('--time-zone <name>', 'IANA time zone, such as Europe/Berlin or UTC'),
      option('--duration <duration>', 'from 1h to 24h; 4h for a new window'),
      option('--exclude-dates <dates>', 'comma-separated dates without maintenance; "" for none'),
      ...SETTING(),
    ],
    run: () => load().setWindow,
  });
  leaf(window, {
    usage: 'remove <cluster>',
    about: 'Remove the maintenance window, so that the platform may act at any time',
    examples: ['quorate cluster window remove shop'],
    options: SETTING(),
    run: () => load().removeWindow,
  });
  leaf(window, {
    usage: 'start <cluster>',
    about: 'Start the planned maintenance now, without waiting for the window',
    examples: ['quorate cluster window start shop'],
    run: () => loadMaintenance().maintenance('start'),
  });
  leaf(window, {
    usage: 'postpone <cluster>',
    about: 'Postpone the planned automatic upgrade by a week, once',
    examples: ['quorate cluster window postpone shop'],
    run: () => loadMaintenance().maintenance('postpone'),
  });
  leaf(window, {
    usage: 'release <cluster>',
    about: 'Let planned upgrades go on although they have failed on an earlier cluster',
    examples: ['quorate cluster window release shop'],
    run: () => loadMaintenance().maintenance('release'),
  });
}
