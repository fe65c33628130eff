import type { Command, Option } from 'commander';
import type * as actions from '../commands/identity/member-actions';
import { group, leaf, option, required } from './declare-leaf';

export const CLUSTERS = (): Option =>
  option(
    '--cluster <names>',
    "limit a guest, viewer or operator to these clusters, or to a prefix such as 'pr-*'",
  );

export const LAST_ADMIN = (): Option =>
  option('--confirm <tenant>', "remove even the tenant's last admin, without a prompt");

export const PREVIEW = (): Option =>
  option('--preview', "also allow a reduced preview of every cluster's template");

export const SCOPE = (): Option[] => [
  CLUSTERS(),
  option('--all-clusters', 'remove the limit to some clusters').conflicts('cluster'),
  option('--ttl <duration>', 'end the role after this time from now; 365d at most'),
  option('--no-ttl', 'remove the end'),
  PREVIEW(),
  option('--no-preview', 'withdraw the right to preview'),
];

export function declareMemberCommands(program: Command): void {
  const load = (): typeof actions => require('../commands/identity/member-actions') as typeof actions;
  const member = group(program, 'member', "Manage access for an identity provider's groups and users");
  leaf(member, {
    usage: 'list',
    about: 'List the groups and people with their roles',
    examples: ['quorate member list'],
    run: () => load().list,
  }).alias('ls');
  leaf(member, {
    usage: 'add <issuer:group>',
    summary: 'Grant a role to a group, one person or a CI job',
    about: 'Grant a role to a group, to one person as ISSUER:user:ADDRESS, or to a CI job as ISSUER:SUBJECT',
    examples: [
      'quorate member add corp:developers --role operator',
      'quorate member add corp:user:bob@example.com --role viewer',
      'quorate member add corp:shop-team --role operator --cluster shop,blog',
      'quorate member add github:repo:acme/shop:pull_request --role viewer --preview',
      'quorate member add corp:user:eve@example.com --role guest --cluster shop --ttl 1d',
    ],
    options: [
      required('--role <role>', 'guest, viewer, operator or admin'),
      CLUSTERS(),
      option('--ttl <duration>', 'end the role after this time; 365d at most (default: no end)'),
      PREVIEW(),
    ],
    run: () => load().add,
  });
  leaf(member, {
    usage: 'set-role <issuer:group> <role>',
    about: 'Change the role of a user or group, and of their logins',
    summary: 'Change the role of a user or group',
    examples: [
      'quorate member set-role corp:user:bob@example.com viewer',
      'quorate member set-role corp:shop-team admin --all-clusters',
    ],
    options: SCOPE(),
    run: () => load().setRole,
  });
  leaf(member, {
    usage: 'remove <issuer:group>',
    about: "Revoke a user's or group's role and end the logins that depend on it",
    examples: ['quorate member remove corp:developers'],
    options: [LAST_ADMIN()],
    run: () => load().remove,
  });
}
