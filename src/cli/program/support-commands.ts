import type { Command } from 'commander';
import type * as actions from '../commands/access/support-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, option, required, type ProgramContext } from './declare-leaf';

type OpenFlags = Parameters<typeof actions.open>[1];
type ElevateFlags = Parameters<typeof actions.elevate>[2];
type AllowFlags = Parameters<typeof actions.allow>[1];

export function declareSupportCommands(program: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/access/support-actions') as typeof actions;
  const support = group(program, 'support', "Sessions of the platform's staff in this tenant");
  leaf(support, {
    usage: 'list',
    about: 'List who is or was in the account of the tenant, and why',
    examples: ['quorate support list'],
    run: (_, flags: SessionFlags) => load().list(terminal, flags),
  }).alias('ls');
  leaf(support, {
    usage: 'end <session>',
    about: 'End a session at once',
    examples: ['quorate support end 0197a3c4-5d6e-7f80-9a1b-2c3d4e5f6071'],
    run: ([id = ''], flags: SessionFlags) => load().end(terminal, id, flags),
  });
  leaf(support, {
    usage: 'allow',
    about: 'Let support look into clusters that the platform does not manage',
    examples: ['quorate support allow --for 7d'],
    options: [option('--for <duration>', 'for how long; until disallow when left out')],
    run: (_, flags: AllowFlags) => load().allow(terminal, flags),
  });
  leaf(support, {
    usage: 'disallow',
    about: 'Take that back, and end every open session',
    examples: ['quorate support disallow'],
    run: (_, flags: SessionFlags) => load().disallow(terminal, flags),
  });
  declareStaffCommands(support, terminal, load);
}

function declareStaffCommands(
  support: Command,
  terminal: ProgramContext['terminal'],
  load: () => typeof actions,
): void {
  leaf(support, {
    usage: 'open',
    about: 'For staff of the platform: open a read-only session, kept as the context support-TENANT',
    examples: ['quorate support open --tenant acme --cluster shop --reason "etcd of shop answers slowly"'],
    options: [
      required('--cluster <names>', 'the clusters to see, separated by commas'),
      required('--reason <text>', 'why; the tenant reads it'),
      option('--ttl <duration>', 'how long: 1h when left out, 8h at most'),
    ],
    run: (_, flags: OpenFlags) => load().open(terminal, flags),
  });
  leaf(support, {
    usage: 'elevate <session>',
    about: 'For admins of the platform: let a session also act on some of its clusters',
    examples: [
      'quorate support elevate 0197a3c4-5d6e-7f80-9a1b-2c3d4e5f6071 --tenant acme --cluster shop --reason "replace the bad disk"',
    ],
    options: [
      required('--cluster <names>', 'the clusters to act on, separated by commas; "" takes it back'),
      required('--reason <text>', 'why; the tenant reads it'),
    ],
    run: ([id = ''], flags: ElevateFlags) => load().elevate(terminal, id, flags),
  });
}
