import type { Command } from 'commander';
import type * as actions from '../commands/access/member-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, option, required, type ProgramContext } from './declare-leaf';

type AddFlags = Parameters<typeof actions.add>[2];

export function declareMemberCommands(program: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/access/member-actions') as typeof actions;
  const member = group(program, 'member', 'Manage access for identity provider groups');
  leaf(member, {
    usage: 'list',
    about: 'List the groups and their roles',
    examples: ['quorate member list'],
    run: (_, flags: SessionFlags) => load().list(terminal, flags),
  }).alias('ls');
  leaf(member, {
    usage: 'add <issuer:group>',
    about: 'Grant a role to a group',
    examples: [
      'quorate member add corp:developers --role operator',
      'quorate member add corp:shop-team --role operator --cluster shop,blog',
    ],
    options: [
      required('--role <role>', 'viewer, operator or admin'),
      option('--cluster <names>', 'limit access to these clusters; viewer and operator roles only'),
    ],
    run: ([name = ''], flags: AddFlags) => load().add(terminal, name, flags),
  });
  leaf(member, {
    usage: 'remove <issuer:group>',
    about: "Revoke a group's role and end the logins that depend on it",
    examples: ['quorate member remove corp:developers'],
    run: ([name = ''], flags: SessionFlags) => load().remove(terminal, name, flags),
  });
}
