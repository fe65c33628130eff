import type { Command } from 'commander';
import type * as actions from '../commands/fleet/standby-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, option, required, type ProgramContext } from './declare-leaf';

export function declareStandbyCommands(platform: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/fleet/standby-actions') as typeof actions;
  const standby = group(platform, 'standby', 'Operators only: keep control planes ready for new clusters');
  leaf(standby, {
    usage: 'list',
    about: 'List the standby pools with their hits, misses and idle resources',
    examples: ['quorate platform standby list --tenant platform'],
    run: (_, flags: SessionFlags) => load().list(terminal, flags),
  }).alias('ls');
  leaf(standby, {
    usage: 'set',
    about: 'Set how many standbys to keep for a size, a provider and versions',
    examples: ['quorate platform standby set --size xs --count 2 --tenant platform'],
    options: [
      required('--size <name>', 'control-plane size'),
      required('--count <count>', 'standbys to keep; 0 removes the pool'),
      option('--provider <name>', 'provider as templates name it; "default" if omitted'),
      option('--talos <version>', "Talos version or minor version (default: the starter templates')"),
      option('--kubernetes <version>', "Kubernetes version or minor version (default: the installation's)"),
    ],
    run: (_, flags: actions.StandbyFlags) => load().set(terminal, flags),
  });
}
