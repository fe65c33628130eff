import type { Command, Option } from 'commander';
import type * as planeActions from '../commands/clusters/control-plane-actions';
import type * as capacity from '../commands/capacity/capacity-actions';
import type * as actions from '../commands/fleet/fleet-actions';
import type * as machinery from '../commands/fleet/machinery-actions';
import type * as upgrades from '../commands/fleet-upgrades/fleet-upgrade-actions';
import type * as convertAction from '../commands/fleet-upgrades/convert-action';
import type * as moveAction from '../commands/moves/move-action';
import type * as retirement from '../commands/moves/retirement-actions';
import { group, leaf, option, required, SELECTOR } from './declare-leaf';
import { declareFleetMetricsCommand, declareUsageCommand } from './monitoring-commands';
import { WAIT } from './template-commands';

const ROLLOUT = (): Option[] => [
  option(
    '--stages <shares>',
    'cumulative cluster limit for each stage; the rest follow the last stage',
    '1,10%',
  ),
  option('--soak <duration>', 'wait between stages, to catch delayed failures', '1h'),
  option('--at-once <count>', 'number of clusters to change concurrently', '5'),
  option('--stop-after <count>', 'number of failures that halts the rollout', '1'),
  required('--reason <text>', 'reason, recorded in the audit log'),
];

export function declareFleetCommands(program: Command): void {
  const load = (): typeof actions => require('../commands/fleet/fleet-actions') as typeof actions;
  const fleet = group(program, 'fleet', 'Monitor the installation across all tenants');
  leaf(fleet, {
    usage: 'status',
    about: 'Show fleet health: cluster states, wait reasons, signals, versions and sync durations',
    examples: ['quorate fleet status'],
    asOperator: true,
    run: () => load().status,
  });
  leaf(fleet, {
    usage: 'clusters',
    about: 'List clusters of all tenants, longest waiting first',
    examples: [
      'quorate fleet clusters --signal quorum-unconfirmed',
      "quorate fleet clusters --talos '<1.14.9'",
      'quorate fleet clusters --provider rack-1 --failure-domain pve2',
      'quorate fleet clusters --state Degraded,Provisioning --order -createdAt',
    ],
    options: [
      option(
        '--signal <name>',
        'quorum-unconfirmed, no-discovery, not-backed-up, stuck, failing, lagging, unpublished, due, queued or reconciling',
      ),
      option('--needs-attention', 'only clusters that are unhealthy, stuck, failing or not backed up'),
      option('--state <names>', 'filter by state (comma-separated)'),
      option(
        '--health <verdicts>',
        'available, at-risk, unavailable, restoring or unknown (comma-separated)',
      ),
      option('--waits-for <reason>', 'wait reason, as shown by fleet status'),
      option(
        '--talos <versions>',
        'only clusters in which a machine runs one of these (comma-separated): a Talos release, a minor version, either after < for older ones, or unknown',
      ),
      option('--kubernetes <versions>', 'the same for Kubernetes'),
      option('--search <text>', 'substring of TENANT/CLUSTER'),
      SELECTOR(),
      option('--provider <name>', 'only clusters with a machine on this provider of the platform'),
      option('--failure-domain <name>', 'only clusters with such a machine on this host, or in this zone'),
      option(
        '--order <field>',
        'name, waitsSince, passedAt or createdAt; prefix with - to reverse',
        'waitsSince',
      ),
    ],
    asOperator: true,
    run: () => load().clusters,
  });
  leaf(fleet, {
    usage: 'control-plane <cluster>',
    about: 'Show a managed control plane: machines, etcd members, backups and blocked actions',
    examples: ['quorate fleet control-plane shop --tenant acme'],
    asOperator: true,
    run: () => (require('../commands/clusters/control-plane-actions') as typeof planeActions).show,
  });
  declareMachineryCommands(fleet);
  leaf(fleet, {
    usage: 'kernel-logs',
    about: "List the platform's machines that have a kernel log, including those removed in the last 7 days",
    examples: ['quorate fleet kernel-logs --cluster shop'],
    options: [option('--cluster <name>', 'filter by cluster')],
    asOperator: true,
    run: () => load().kernelLogs,
  });
  leaf(fleet, {
    usage: 'kernel-log <machine>',
    about: "Show the kernel log of one of the platform's machines. The read is audited",
    examples: ['quorate fleet kernel-log shop-control-plane-3f9c2a7d41be'],
    asOperator: true,
    run: () => load().kernelLog,
  });
  leaf(fleet, {
    usage: 'operations',
    about: 'List operations that ended in the last 24 hours, slowest first',
    examples: ['quorate fleet operations --kind create'],
    options: [
      option('--kind <name>', 'filter by kind'),
      option('--limit <rows>', 'maximum number of operations', '50'),
    ],
    asOperator: true,
    run: () => load().operations,
  });
  leaf(fleet, {
    usage: 'agents',
    about: 'List platform provider agents, oldest heartbeat first',
    examples: ['quorate fleet agents'],
    asOperator: true,
    run: () => load().agents,
  });
  leaf(fleet, {
    usage: 'capacity',
    about: "Show how many more control planes fit, and how full the platform's providers are",
    summary: 'Show how many more control planes fit',
    examples: ['quorate fleet capacity'],
    asOperator: true,
    run: () => (require('../commands/capacity/capacity-actions') as typeof capacity).capacity,
  });
  declareMoveCommand(fleet);
  declareConvertCommand(fleet);
  declareFleetMetricsCommand(fleet);
  declareUsageCommand(fleet, 'fleet');
  declareFleetUpgradeCommands(fleet);
}

function declareMachineryCommands(fleet: Command): void {
  const load = (): typeof machinery => require('../commands/fleet/machinery-actions') as typeof machinery;
  leaf(fleet, {
    usage: 'request-sets',
    about:
      "List the MachineRequestSets of the platform's providers, with each request's state, agent and machine",
    summary: 'List MachineRequestSets and their requests',
    examples: [
      'quorate fleet request-sets --cluster shop --tenant acme',
      'quorate fleet request-sets --provider rack-1',
    ],
    options: [
      option('--cluster <name>', 'filter by cluster'),
      option('--provider <name>', 'filter by provider'),
    ],
    asOperator: true,
    run: () => load().requestSets,
  });
  leaf(fleet, {
    usage: 'patches <cluster>',
    about:
      "List a managed cluster's read-only patches in the order in which they apply, without their values",
    summary: "List a managed cluster's read-only patches",
    examples: ['quorate fleet patches shop --tenant acme'],
    asOperator: true,
    run: () => load().patches,
  });
}

const ID = '01930b6e-7c00-7000-8000-000000000000';

function declareFleetUpgradeCommands(fleet: Command): void {
  const load = (): typeof upgrades =>
    require('../commands/fleet-upgrades/fleet-upgrade-actions') as typeof upgrades;
  const upgrade = group(fleet, 'upgrade', 'Upgrade the managed clusters of all tenants in stages');
  leaf(upgrade, {
    usage: 'start',
    about: 'Upgrade a few clusters first, then the rest if those stay healthy',
    examples: [
      'quorate fleet upgrade start --talos v1.13.9 --reason "CVE-2026-1234" --dry-run',
      'quorate fleet upgrade start --kubernetes v1.36.4 --stages 2,5%,25% --soak 1d --reason "monthly"',
    ],
    options: [
      option('--talos <version>', 'target Talos version'),
      option('--kubernetes <version>', 'target Kubernetes version'),
      option('--only <tenants>', 'only clusters of these tenants (comma-separated)'),
      option(
        '--include-minor',
        'also upgrade clusters of the previous minor version, which cannot be undone',
      ),
      option('--patch-only', 'skip those clusters (the default)').conflicts('includeMinor'),
      ...ROLLOUT(),
      option(
        '--override-windows',
        'for a security fix: ignore maintenance windows, and show tenants the reason',
      ),
      option('--dry-run', 'only count the clusters by version, stage and reason to skip; -o wide lists each'),
      option('--yes', 'do not ask before the minor upgrades of --include-minor'),
    ],
    asOperator: true,
    run: () => load().start,
  });
  leaf(upgrade, {
    usage: 'list',
    about: 'List the fleet upgrades, newest first',
    examples: ['quorate fleet upgrade list'],
    asOperator: true,
    run: () => load().list,
  }).alias('ls');
  leaf(upgrade, {
    usage: 'get <upgrade>',
    about: 'Show the status of a fleet upgrade',
    examples: [`quorate fleet upgrade get ${ID}`],
    asOperator: true,
    run: () => load().get,
  });
  leaf(upgrade, {
    usage: 'clusters <upgrade>',
    about: 'List the clusters of a fleet upgrade in rollout order',
    examples: [`quorate fleet upgrade clusters ${ID} --state Failed`],
    options: [option('--state <name>', 'Waiting, Upgrading, Done, Failed or Skipped')],
    asOperator: true,
    run: () => load().clusters,
  });
  for (const [verb, about] of [
    ['pause', 'Pause after the clusters in progress finish'],
    ['resume', 'Resume a paused or halted fleet upgrade, without its failed clusters'],
    ['abort', 'Abort after the clusters in progress finish; the rest stay unchanged'],
  ] as const) {
    leaf(upgrade, {
      usage: `${verb} <upgrade>`,
      about,
      examples: [`quorate fleet upgrade ${verb} ${ID}`],
      asOperator: true,
      run: () => load().turn(verb),
    });
  }
}

function declareMoveCommand(fleet: Command): void {
  leaf(fleet, {
    usage: 'move <cluster>',
    about: 'Move a managed control plane to another provider while it serves',
    examples: ['quorate fleet move shop --tenant acme --to rack-2 --reason "rack 1 is retired" --wait'],
    options: [
      required('--to <provider>', 'a provider of the platform without offered classes'),
      required('--reason <text>', 'reason, audited and not shown to the tenant'),
      option('--override-window', 'do not wait for the maintenance window'),
      option('--dry-run', 'show what would happen, and change nothing'),
      option('-y, --yes', 'do not ask for confirmation'),
      ...WAIT(),
    ],
    asOperator: true,
    run: () => (require('../commands/moves/move-action') as typeof moveAction).move,
  });
}

function declareConvertCommand(fleet: Command): void {
  leaf(fleet, {
    usage: 'convert',
    about:
      'Replace the machines of exposed control planes by hidden ones with konnectivity, in stages. Follow it with quorate fleet upgrade',
    summary: 'Convert exposed control planes to hidden nodes',
    examples: ['quorate fleet convert --reason "hide the control planes" --dry-run'],
    options: [
      option('--only <tenants>', 'only clusters of these tenants (comma-separated)'),
      ...ROLLOUT(),
      option('--override-windows', 'do not wait for maintenance windows'),
      option('--dry-run', 'only show what would happen, and in which stages'),
    ],
    asOperator: true,
    run: () => (require('../commands/fleet-upgrades/convert-action') as typeof convertAction).convert,
  });
}

export function declareRetirementCommands(provider: Command): void {
  const load = (): typeof retirement => require('../commands/moves/retirement-actions') as typeof retirement;
  leaf(provider, {
    usage: 'drain <name>',
    about: 'Operators only: move all control planes of a provider to another, in stages',
    examples: ['quorate provider drain rack-1 --to rack-2 --reason "rack 1 is retired"'],
    options: [
      required('--to <provider>', 'a provider of the platform without offered classes'),
      ...ROLLOUT(),
      option('--override-windows', 'do not wait for maintenance windows'),
      option('--dry-run', 'only show what would happen to each cluster, and whether the target has room'),
    ],
    asOperator: true,
    run: () => load().drain,
  });
  leaf(provider, {
    usage: 'declare-lost <name>',
    about:
      'Operators only: declare a provider lost, and restore its clusters at another from their newest backups',
    examples: ['quorate provider declare-lost rack-1 --to rack-2 --reason "fire" --machines-are-off'],
    options: [
      required('--to <provider>', 'a provider of the platform without offered classes'),
      required('--reason <text>', 'recorded in the audit log of the platform'),
      option('--machines-are-off', 'confirm that its machines are off, or cut off from workers and clients'),
      option('--confirm <name>', "the provider's name, instead of typing it"),
      option('--dry-run', 'only show which clusters would be restored, and what each would lose'),
    ],
    asOperator: true,
    run: () => load().declareLost,
  });
  leaf(provider, {
    usage: 'withdraw-loss <name>',
    about: 'Operators only: use a provider again that was declared lost',
    examples: ['quorate provider withdraw-loss rack-1'],
    options: [option('--dry-run', 'only show what would happen to each cluster')],
    asOperator: true,
    run: () => load().withdrawLoss,
  });
}
