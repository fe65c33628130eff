import type { Command } from 'commander';
import type * as actions from '../commands/upgrades/fleet-upgrade-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, option, required, type ProgramContext } from './declare-leaf';

const ID = '01930b6e-7c00-7000-8000-000000000000';

export function declareFleetUpgradeCommands(fleet: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/upgrades/fleet-upgrade-actions') as typeof actions;
  const upgrade = group(fleet, 'upgrade', 'Upgrade the managed clusters of all tenants in stages');
  leaf(upgrade, {
    usage: 'start',
    about: 'Upgrade a few clusters first, then the rest if those stay healthy',
    examples: [
      'quorate fleet upgrade start --talos v1.13.9 --reason "CVE-2026-1234" --dry-run --tenant platform',
      'quorate fleet upgrade start --kubernetes v1.36.4 --stages 2,5%,25% --soak 1d --reason "monthly" --tenant platform',
    ],
    options: [
      option('--talos <version>', 'target Talos version'),
      option('--kubernetes <version>', 'target Kubernetes version'),
      option('--only <tenants>', 'only clusters of these tenants (comma-separated)'),
      option(
        '--stages <shares>',
        'cumulative cluster limit for each stage; the rest follow the last stage',
        '1,10%',
      ),
      option('--soak <duration>', 'wait between stages, to catch delayed failures', '1h'),
      option('--at-once <count>', 'number of clusters to upgrade concurrently', '5'),
      option('--stop-after <count>', 'number of failures that halts the upgrade', '1'),
      required('--reason <text>', 'reason, recorded in the audit log'),
      option(
        '--override-windows',
        'for a security fix: ignore maintenance windows, and show tenants the reason',
      ),
      option('--dry-run', 'only show which clusters would be upgraded, and when'),
    ],
    run: (_, flags: actions.StartFlags) => load().start(terminal, flags),
  });
  leaf(upgrade, {
    usage: 'list',
    about: 'List the fleet upgrades, newest first',
    examples: ['quorate fleet upgrade list --tenant platform'],
    run: (_, flags: SessionFlags) => load().list(terminal, flags),
  }).alias('ls');
  leaf(upgrade, {
    usage: 'get <upgrade>',
    about: 'Show the status of a fleet upgrade',
    examples: [`quorate fleet upgrade get ${ID} --tenant platform`],
    run: ([id = ''], flags: SessionFlags) => load().get(terminal, id, flags),
  });
  leaf(upgrade, {
    usage: 'clusters <upgrade>',
    about: 'List the clusters of a fleet upgrade in rollout order',
    examples: [`quorate fleet upgrade clusters ${ID} --state Failed --tenant platform`],
    options: [option('--state <name>', 'Waiting, Upgrading, Done, Failed or Skipped')],
    run: ([id = ''], flags: Parameters<typeof actions.clusters>[2]) => load().clusters(terminal, id, flags),
  });
  for (const [verb, about] of [
    ['pause', 'Pause after the clusters in progress finish'],
    ['resume', 'Resume a paused or halted fleet upgrade'],
    ['abort', 'Abort after the clusters in progress finish; the rest stay unchanged'],
  ] as const) {
    leaf(upgrade, {
      usage: `${verb} <upgrade>`,
      about,
      examples: [`quorate fleet upgrade ${verb} ${ID} --tenant platform`],
      run: ([id = ''], flags: SessionFlags) => load().turn(terminal, id, verb, flags),
    });
  }
}
