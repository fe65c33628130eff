import type { Command, Option } from 'commander';
import type * as actions from '../commands/access/access-actions';
import { group, leaf, option } from './declare-leaf';

const ALL_TENANTS = (): Option =>
  option('--all-tenants', "platform admins only: in every tenant but the platform's").conflicts('tenant');
const asOperator = (flags: object): boolean => 'allTenants' in flags;

export function declareAccessCommands(program: Command): void {
  const load = (): typeof actions => require('../commands/access/access-actions') as typeof actions;
  const access = group(program, 'access', 'See who can enter the tenant, and remove a person');
  leaf(access, {
    usage: 'list',
    about:
      'List the groups, people, logins, tokens, invitations and support sessions that can enter the tenant',
    summary: 'List everyone who can enter the tenant',
    examples: ['quorate access list', 'quorate access list --all-tenants -o wide'],
    options: [ALL_TENANTS()],
    asOperator,
    run: () => load().list,
  }).alias('ls');
  leaf(access, {
    usage: 'revoke <person>',
    about:
      "End a person's logins, roles and invitations, and the tokens that they created, after a preview. Name them by their address, their token, or as the list shows them",
    summary: 'Remove a person, with the tokens that they created',
    examples: [
      'quorate access revoke bob@example.com',
      'quorate access revoke bob --keep ci,deploy --yes',
      'quorate access revoke bob@example.com --all-tenants --dry-run',
    ],
    options: [
      option('--keep <names>', "the created tokens that stay; use a join token's or an invitation's ID"),
      option('--dry-run', 'show the preview, and change nothing'),
      option('-y, --yes', 'do not ask for confirmation'),
      ALL_TENANTS(),
    ],
    asOperator,
    run: () => load().revoke,
  });
}
