/** The commands that take a failure domain out of service, and put it back. */
import type { Command } from 'commander';
import type * as closures from '../commands/capacity/closure-actions';
import { leaf, option, required } from './declare-leaf';

export function declareClosureCommands(provider: Command): void {
  const load = (): typeof closures => require('../commands/capacity/closure-actions') as typeof closures;
  const domain = (): ReturnType<typeof required> =>
    required('--failure-domain <name>', 'a host or a zone, as the providers name it');
  leaf(provider, {
    usage: 'close <names...>',
    about: 'Operators only: close a failure domain of these providers to new machines',
    examples: ['quorate provider close rack-1 workers --failure-domain pve2 --reason "kernel update"'],
    options: [
      domain(),
      option('--reason <text>', 'recorded in the audit log of the platform'),
      option('--dry-run', "only show what the host's reboot would cost, and the room for repairs"),
    ],
    asOperator: true,
    run: () => load().close,
  });
  leaf(provider, {
    usage: 'reopen <names...>',
    about: 'Operators only: let these providers place machines in a closed failure domain again',
    examples: ['quorate provider reopen rack-1 workers --failure-domain pve2'],
    options: [domain()],
    asOperator: true,
    run: () => load().reopen,
  });
}
