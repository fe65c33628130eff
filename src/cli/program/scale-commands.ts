import type { Command } from 'commander';
import type * as actions from '../commands/templates/scale-actions';
import { leaf, type ProgramContext } from './declare-leaf';
import { CHANGE } from './template-commands';

export function declareScaleCommands(cluster: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/templates/scale-actions') as typeof actions;
  leaf(cluster, {
    usage: 'scale <name> <set=number...>',
    about: 'Scale machine sets; equivalent to syncing the template with new counts',
    examples: [
      'quorate cluster scale shop gpu=5 --wait',
      'quorate cluster scale shop control-planes=3 gpu=0 --dry-run',
    ],
    options: CHANGE(),
    run: (args, flags: Parameters<typeof actions.scale>[2]) => load().scale(terminal, args, flags),
  });
  leaf(cluster, {
    usage: 'resize <name> <size>',
    about: 'Resize a managed control plane, one machine at a time',
    examples: ['quorate cluster resize shop m --dry-run', 'quorate cluster resize shop m --wait'],
    options: CHANGE(),
    run: ([name = '', size = ''], flags: Parameters<typeof actions.resize>[3]) =>
      load().resize(terminal, name, size, flags),
  });
}
