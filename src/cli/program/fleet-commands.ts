import type { Command } from 'commander';
import type * as actions from '../commands/fleet/fleet-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, option, type ProgramContext } from './declare-leaf';
import { declareFleetUpgradeCommands } from './fleet-upgrade-commands';

export function declareFleetCommands(program: Command, context: ProgramContext): void {
  const { terminal } = context;
  const load = (): typeof actions => require('../commands/fleet/fleet-actions') as typeof actions;
  const fleet = group(program, 'fleet', 'All tenants at one glance: is the installation well?');
  leaf(fleet, {
    usage: 'status',
    about: 'Say whether the installation is well: states, what is waited for, signals, how long syncs take',
    examples: ['quorate fleet status --tenant platform'],
    run: (_, flags: SessionFlags) => load().status(terminal, flags),
  });
  leaf(fleet, {
    usage: 'clusters',
    about: 'List clusters of all tenants, those that wait for longest first',
    examples: [
      'quorate fleet clusters --signal inquorate --tenant platform',
      'quorate fleet clusters --state Degraded,Provisioning --order -createdAt --tenant platform',
    ],
    options: [
      option('--signal <name>', 'inquorate, not-backed-up, stuck, failing, unpublished, due or in-pass'),
      option('--state <names>', 'in any of these states, with commas in between'),
      option('--waits-for <reason>', 'as fleet status names it'),
      option('--search <text>', 'a part of TENANT/CLUSTER'),
      option(
        '--order <field>',
        'name, waitsSince, passedAt or createdAt; with a minus before it the other way round',
        'waitsSince',
      ),
    ],
    run: (_, flags: Parameters<typeof actions.clusters>[1]) => load().clusters(terminal, flags),
  });
  leaf(fleet, {
    usage: 'operations',
    about: 'List the operations that ended within the last day, slowest first',
    examples: ['quorate fleet operations --kind create --tenant platform'],
    options: [option('--kind <name>', 'only of this kind')],
    run: (_, flags: Parameters<typeof actions.operations>[1]) => load().operations(terminal, flags),
  });
  leaf(fleet, {
    usage: 'agents',
    about: "List the agents of the platform's providers, silent ones first",
    examples: ['quorate fleet agents --tenant platform'],
    run: (_, flags: SessionFlags) => load().agents(terminal, flags),
  });
  declareFleetUpgradeCommands(fleet, context);
}
