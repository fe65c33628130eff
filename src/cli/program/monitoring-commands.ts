import type { Command } from 'commander';
import type * as checkActions from '../commands/checks/check-actions';
import type * as logActions from '../commands/logs/log-actions';
import type * as metricsActions from '../commands/monitoring/metrics-actions';
import type * as usageActions from '../commands/usage/usage-actions';
import { leaf, option } from './declare-leaf';

const metrics = (): typeof metricsActions =>
  require('../commands/monitoring/metrics-actions') as typeof metricsActions;
const checks = (): typeof checkActions => require('../commands/checks/check-actions') as typeof checkActions;
const logs = (): typeof logActions => require('../commands/logs/log-actions') as typeof logActions;
const usage = (): typeof usageActions => require('../commands/usage/usage-actions') as typeof usageActions;

export function declareMonitoringCommands(cluster: Command): void {
  leaf(cluster, {
    usage: 'metrics <name>',
    about: 'Show control-plane metrics, availability and sizing advice',
    summary: 'Show control-plane metrics and availability',
    examples: ['quorate cluster metrics shop', 'quorate cluster metrics shop --range 7d -o json'],
    options: [option('--range <duration>', '15m, 1h, 6h, 24h, 7d or 30d', '1h')],
    run: () => metrics().cluster,
  });
  leaf(cluster, {
    usage: 'logs <name>',
    about: 'Print the logs of a control-plane component',
    examples: ['quorate cluster logs shop', 'quorate cluster logs shop --component kube-scheduler --follow'],
    options: [
      option(
        '--component <name>',
        'kube-apiserver, kube-controller-manager, kube-scheduler, cluster-autoscaler or audit',
        'kube-apiserver',
      ),
      option('--machine <name>', 'read one machine only'),
      option('--tail <lines>', 'number of recent lines, at most 1000', '200'),
      option('-f, --follow', 'keep printing new lines'),
    ],
    run: () => logs().print,
  });
  leaf(cluster, {
    usage: 'check <name>',
    about: 'Test DNS, Services, pod traffic, logs and exec with short-lived pods',
    summary: 'Test DNS, Services and pod traffic',
    examples: ['quorate cluster check shop', 'quorate cluster check shop --timeout 10m -o json'],
    options: [
      option('--image <image>', 'a BusyBox image to use instead of the one on registry.k8s.io'),
      option('--timeout <duration>', 'time limit, from 30s to 30m', '5m'),
    ],
    run: () => checks().check,
  });
}

export function declareFleetMetricsCommand(fleet: Command): void {
  leaf(fleet, {
    usage: 'metrics',
    about: 'List managed control planes, worst first',
    examples: ['quorate fleet metrics'],
    options: [option('--limit <count>', 'number of clusters, at most 500', '50')],
    asOperator: true,
    run: () => metrics().fleet,
  });
}

export function declareUsageCommand(parent: Command, scope: 'tenant' | 'fleet'): void {
  const command = scope === 'fleet' ? 'quorate fleet usage' : 'quorate usage';
  leaf(parent, {
    usage: 'usage',
    about: 'Report control-plane hours by cluster and size',
    examples: [
      command,
      `${command} --from 2026-03-01 --to 2026-04-01 --totals --csv`,
      `${command} --totals --cluster-labels team`,
    ],
    options: [
      option('--from <date>', 'start of the period, in UTC (default: start of the month)'),
      option('--to <date>', 'end of the period, exclusive (default: now)'),
      option('--workers', 'machine hours of offered classes instead of control-plane hours'),
      option('--service-addresses', 'hours of service addresses instead').conflicts(['workers', 'totals']),
      option(
        '--totals',
        "each tenant's hours of each size and offered class, and of service addresses",
      ).conflicts('workers'),
      option('--csv', 'print CSV').conflicts('output'),
      option('--labels <names>', 'with --csv, add a column for each of these tenant labels'),
      option(
        '--cluster-labels <names>',
        'add a column for each of these cluster labels, and split the totals by them',
      ),
    ],
    asOperator: () => scope === 'fleet',
    run: () => usage().report(scope === 'fleet' ? '/fleet/usage' : 'usage'),
  });
}
