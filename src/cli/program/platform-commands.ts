import { Option, type Command } from 'commander';
import type * as breakers from '../commands/fleet/breaker-actions';
import type * as actions from '../commands/fleet/platform-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, required, type ProgramContext } from './declare-leaf';
import { declareStandbyCommands } from './standby-commands';

export function declarePlatformCommands(program: Command, context: ProgramContext): void {
  const { terminal } = context;
  const load = (): typeof actions => require('../commands/fleet/platform-actions') as typeof actions;
  const platform = group(program, 'platform', 'Installation settings and change freezes');
  leaf(platform, {
    usage: 'status',
    about: 'Show whether changes are frozen, since when, and why',
    examples: ['quorate platform status'],
    run: (_, flags: SessionFlags) => load().status(terminal, flags),
  });
  leaf(platform, {
    usage: 'show',
    about: 'Operators only: show effective settings, encryption key status and the latest platform backup',
    examples: ['quorate platform show --tenant platform'],
    run: (_, flags: SessionFlags) => load().show(terminal, flags),
  });
  leaf(platform, {
    usage: 'freeze',
    about: 'Operators only: block all tenant changes and start no new steps on any cluster',
    examples: ['quorate platform freeze --reason "storage migration" --tenant platform'],
    options: [required('--reason <text>', 'reason, visible to all tenants')],
    run: (_, flags: Parameters<typeof actions.freeze>[1]) => load().freeze(terminal, flags),
  });
  leaf(platform, {
    usage: 'unfreeze',
    about: 'Operators only: lift the change freeze',
    examples: ['quorate platform unfreeze --tenant platform'],
    run: (_, flags: SessionFlags) => load().unfreeze(terminal, flags),
  });
  declareStandbyCommands(platform, context);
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
