import type { Command, Option } from 'commander';
import type * as actions from '../commands/invitations/invitation-actions';
import { group, leaf, option, required } from './declare-leaf';
import { CLUSTERS } from './member-commands';

export const METHOD = (): Option =>
  option(
    '--method <method>',
    'oidc signs in at the identity provider, and token creates an API token (default: oidc if configured)',
  );

export function declareInvitationCommands(program: Command): void {
  const load = (): typeof actions => require('../commands/invitations/invitation-actions') as typeof actions;
  const invitation = group(program, 'invitation', 'Invite colleagues with single-use links');
  leaf(invitation, {
    usage: 'list',
    about: 'List the invitations, without their links',
    examples: ['quorate invitation list'],
    run: () => load().list,
  }).alias('ls');
  leaf(invitation, {
    usage: 'create <name>',
    about: 'Create an invitation; its link is shown once',
    examples: [
      'quorate invitation create alice --role operator',
      'quorate invitation create eve --role guest --cluster shop --access-ttl 1d',
      'quorate invitation create bob --role platform-support --tenant platform',
    ],
    options: [
      required('--role <role>', 'guest, viewer, operator or admin; in the tenant platform, a platform role'),
      CLUSTERS(),
      option(
        '--access-ttl <duration>',
        'end the role this long after the acceptance; 365d at most (default: no end)',
      ),
      METHOD(),
      option('--link-ttl <duration>', 'how long the link is valid; 30d at most', '7d'),
      option('--ttl <duration>', 'refused, because it could mean either').hideHelp(),
    ],
    run: () => load().create,
  });
  leaf(invitation, {
    usage: 'revoke <id>',
    about: 'Revoke an open invitation',
    examples: ['quorate invitation revoke 01930b6e-7c00-7000-8000-000000000000'],
    run: () => load().revoke,
  });
  leaf(invitation, {
    usage: 'accept',
    about: 'Accept an invitation and log in; asks for its link, or reads it from standard input',
    examples: ['quorate invitation accept', 'quorate invitation accept < link.txt'],
    local: 'no-output',
    options: [
      option('--ca-fingerprint <sha256>', "trust the server's private CA, if it has this fingerprint"),
    ],
    run: () => load().accept,
  });
}
