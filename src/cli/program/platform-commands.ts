import { Option, type Command } from 'commander';
import type * as breakers from '../commands/fleet/breaker-actions';
import type * as actions from '../commands/fleet/platform-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, required, type ProgramContext } from './declare-leaf';

export function declarePlatformCommands(program: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/fleet/platform-actions') as typeof actions;
  const platform = group(
    program,
    'platform',
    'The installation as a whole: its settings, and whether changes are frozen',
  );
  leaf(platform, {
    usage: 'status',
    about: 'Say whether changes are frozen, since when, and why',
    examples: ['quorate platform status'],
    run: (_, flags: SessionFlags) => load().status(terminal, flags),
  });
  leaf(platform, {
    usage: 'show',
    about:
      'Operators only: the settings in force, the key of the secrets, and the newest backup of the platform',
    examples: ['quorate platform show --tenant platform'],
    run: (_, flags: SessionFlags) => load().show(terminal, flags),
  });
  leaf(platform, {
    usage: 'freeze',
    about: 'Operators only: hold all changes by tenants, and begin no further step on any cluster',
    examples: ['quorate platform freeze --reason "the storage is moved" --tenant platform'],
    options: [required('--reason <text>', 'every tenant reads it')],
    run: (_, flags: Parameters<typeof actions.freeze>[1]) => load().freeze(terminal, flags),
  });
  leaf(platform, {
    usage: 'unfreeze',
    about: 'Operators only: let changes go on',
    examples: ['quorate platform unfreeze --tenant platform'],
    run: (_, flags: SessionFlags) => load().unfreeze(terminal, flags),
  });
  const loadBreakers = (): typeof breakers => require('../commands/fleet/breaker-actions') as typeof breakers;
  leaf(platform, {
    usage: 'breakers',
    about: 'Operators only: list the circuit breakers that pause automatic remediation',
    examples: ['quorate platform breakers --tenant platform'],
    run: (_, flags: SessionFlags) => loadBreakers().list(terminal, flags),
  });
  leaf(platform, {
    usage: 'release-breakers',
    about: 'Operators only: resume automatic repair and replacement of machines',
    examples: ['quorate platform release-breakers --reason "rack 4 is lost" --tenant platform'],
    options: [
      required('--reason <text>', 'recorded in the audit log'),
      new Option('--id <id>', 'release only this breaker'),
    ],
    run: (_, flags: Parameters<typeof breakers.release>[1]) => loadBreakers().release(terminal, flags),
  });
}
