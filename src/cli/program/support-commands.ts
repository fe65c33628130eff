import type { Command } from 'commander';
import type * as bundles from '../commands/support/bundle-actions';
import type * as actions from '../commands/support/support-actions';
import { group, leaf, option, required } from './declare-leaf';
import { declareSupportCredentialCommands } from './credential-commands';

export function declareSupportCommands(program: Command): void {
  const load = (): typeof actions => require('../commands/support/support-actions') as typeof actions;
  const support = group(program, 'support', 'Write a support bundle, and manage platform support access');
  leaf(support, {
    usage: 'bundle',
    about: 'Write a support bundle for a bug report, with placeholders for names, addresses and messages',
    summary: 'Write a support bundle for a bug report',
    examples: ['quorate support bundle --cluster shop', 'quorate support bundle --file installation.json'],
    options: [
      option('--cluster <name>', 'the cluster (default: the installation, for operators only)'),
      option('--file <path>', 'the file to create, or - for stdout (default: quorate-bundle-TIME.json)'),
    ],
    asOperator: (flags) => !('cluster' in flags),
    run: () => (require('../commands/support/bundle-actions') as typeof bundles).write,
  });
  leaf(support, {
    usage: 'list',
    about: 'List current and past support sessions, with reasons',
    examples: ['quorate support list'],
    run: () => load().list,
  }).alias('ls');
  leaf(support, {
    usage: 'end <session>',
    about: 'End a session immediately',
    examples: ['quorate support end 0197a3c4-5d6e-7f80-9a1b-2c3d4e5f6071'],
    run: () => load().end,
  });
  leaf(support, {
    usage: 'allow',
    about: 'Allow support to view clusters that the platform does not manage',
    examples: ['quorate support allow --for 7d'],
    options: [option('--for <duration>', 'how long to allow access (default: until disallow)')],
    run: () => load().allow,
  });
  leaf(support, {
    usage: 'disallow',
    about: 'Revoke support consent and end all open sessions',
    examples: ['quorate support disallow'],
    run: () => load().disallow,
  });
  declareOperatorCommands(support, load);
  declareSupportCredentialCommands(support);
}

function declareOperatorCommands(support: Command, load: () => typeof actions): void {
  leaf(support, {
    usage: 'open',
    about: 'Operators only: open a read-only session, saved as the context support-TENANT',
    examples: ['quorate support open --tenant acme --cluster shop --reason "high etcd latency"'],
    options: [
      required('--cluster <names>', 'clusters to view (comma-separated)'),
      required('--reason <text>', 'reason, visible to the tenant'),
      option('--ttl <duration>', 'session length, at most 8h (default: 1h)'),
    ],
    asOperator: true,
    run: () => load().open,
  });
  leaf(support, {
    usage: 'elevate <session>',
    about: 'Platform admins only: give a session write access to some of its clusters',
    examples: [
      'quorate support elevate 0197a3c4-5d6e-7f80-9a1b-2c3d4e5f6071 --tenant acme --cluster shop --reason "replace the bad disk"',
    ],
    options: [
      required(
        '--cluster <names>',
        'clusters to allow changes on (comma-separated); "" revokes write access',
      ),
      required('--reason <text>', 'reason, visible to the tenant'),
    ],
    asOperator: true,
    run: () => load().elevate,
  });
}
