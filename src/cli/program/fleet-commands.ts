import type { Command } from 'commander';
import type * as planeActions from '../commands/fleet/control-plane-actions';
import type * as actions from '../commands/fleet/fleet-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, option, type ProgramContext } from './declare-leaf';
import { declareFleetUpgradeCommands } from './fleet-upgrade-commands';
import { declareFleetMetricsCommand, declareUsageCommand } from './monitoring-commands';

export function declareFleetCommands(program: Command, context: ProgramContext): void {
  const { terminal } = context;
  const load = (): typeof actions => require('../commands/fleet/fleet-actions') as typeof actions;
  const fleet = group(program, 'fleet', 'Monitor the installation across all tenants');
  leaf(fleet, {
    usage: 'status',
    about: 'Show fleet health: cluster states, wait reasons, signals and sync durations',
    examples: ['quorate fleet status --tenant platform'],
    run: (_, flags: SessionFlags) => load().status(terminal, flags),
  });
  leaf(fleet, {
    usage: 'clusters',
    about: 'List clusters of all tenants, longest waiting first',
    examples: [
      'quorate fleet clusters --signal quorum-lost --tenant platform',
      'quorate fleet clusters --state Degraded,Provisioning --order -createdAt --tenant platform',
    ],
    options: [
      option(
        '--signal <name>',
        'quorum-lost, no-discovery, not-backed-up, stuck, failing, unpublished, due or reconciling',
      ),
      option('--needs-attention', 'only clusters that are degraded, stuck, failing or not backed up'),
      option('--state <names>', 'filter by state (comma-separated)'),
      option('--waits-for <reason>', 'wait reason, as shown by fleet status'),
      option('--search <text>', 'substring of TENANT/CLUSTER'),
      option(
        '--order <field>',
        'name, waitsSince, passedAt or createdAt; prefix with - to reverse',
        'waitsSince',
      ),
    ],
    run: (_, flags: Parameters<typeof actions.clusters>[1]) => load().clusters(terminal, flags),
  });
  leaf(fleet, {
    usage: 'control-plane <cluster>',
    about: 'Show a managed control plane: machines, etcd members, backups and blocked actions',
    examples: ['quorate fleet control-plane shop --tenant acme'],
    run: ([cluster = ''], flags: SessionFlags) =>
      (require('../commands/fleet/control-plane-actions') as typeof planeActions).show(
        terminal,
        cluster,
        flags,
      ),
  });
  leaf(fleet, {
    usage: 'operations',
    about: 'List operations that ended in the last 24 hours, slowest first',
    examples: ['quorate fleet operations --kind create --tenant platform'],
    options: [option('--kind <name>', 'filter by kind')],
    run: (_, flags: Parameters<typeof actions.operations>[1]) => load().operations(terminal, flags),
  });
  leaf(fleet, {
    usage: 'agents',
    about: 'List platform provider agents, oldest heartbeat first',
    examples: ['quorate fleet agents --tenant platform'],
    run: (_, flags: SessionFlags) => load().agents(terminal, flags),
  });
  declareFleetMetricsCommand(fleet, context);
  declareUsageCommand(fleet, context, 'fleet');
  declareFleetUpgradeCommands(fleet, context);
}
