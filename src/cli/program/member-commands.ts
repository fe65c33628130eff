import type { Command } from 'commander';
import type * as actions from '../commands/access/member-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, option, required, type ProgramContext } from './declare-leaf';

type AddFlags = Parameters<typeof actions.add>[2];

export function declareMemberCommands(program: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/access/member-actions') as typeof actions;
  const member = group(program, 'member', 'Who may log in, by groups of an identity provider');
  leaf(member, {
    usage: 'list',
    about: 'List the groups and their roles',
    examples: ['quorate member list'],
    run: (_, flags: SessionFlags) => load().list(terminal, flags),
  }).alias('ls');
  leaf(member, {
    usage: 'add <issuer:group>',
    about: 'Give everybody in a group a role',
    examples: [
      'quorate member add corp:developers --role operator',
      'quorate member add corp:shop-team --role operator --cluster shop,blog',
    ],
    options: [
      required('--role <role>', 'viewer, operator or admin'),
      option('--cluster <names>', 'on these and nothing else; for viewer and operator'),
    ],
    run: ([name = ''], flags: AddFlags) => load().add(terminal, name, flags),
  });
  leaf(member, {
    usage: 'remove <issuer:group>',
    about: 'Take the role back, and end the logins that rest on it',
    examples: ['quorate member remove corp:developers'],
    run: ([name = ''], flags: SessionFlags) => load().remove(terminal, name, flags),
  });
}
