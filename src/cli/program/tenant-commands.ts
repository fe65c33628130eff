import type { Command } from 'commander';
import type * as actions from '../commands/access/tenant-actions';
import type { QuotaFlags } from '../commands/access/tenant-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, option, required, type ProgramContext } from './declare-leaf';
import { METHOD } from './invitation-commands';

type FlagsOf<K extends 'create' | 'suspend' | 'remove' | 'createToken' | 'rotateToken'> = Parameters<
  (typeof actions)[K]
>[2];

export function declareTenantCommands(program: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/access/tenant-actions') as typeof actions;
  const tenant = group(program, 'tenant', 'Tenants: list, create, suspend, delete, set quotas');
  leaf(tenant, {
    usage: 'list',
    about: 'List the tenants that the token may see',
    examples: ['quorate tenant list'],
    options: [option('--deleted', 'operators only: list the deleted tenants')],
    run: (_, flags: Parameters<typeof actions.list>[1]) => load().list(terminal, flags),
  }).alias('ls');
  leaf(tenant, {
    usage: 'create <name>',
    about: 'Create a tenant, and print the invitation link for its first admin',
    examples: ['quorate tenant create acme --display-name "Acme Inc." --tenant platform'],
    options: [
      option('--display-name <text>', 'display name'),
      option('--admin <name>', 'name of the first admin (default: admin)'),
      METHOD(),
    ],
    run: ([name = ''], flags: FlagsOf<'create'>) => load().create(terminal, name, flags),
  });
  leaf(tenant, {
    usage: 'suspend <name>',
    about: 'Block all changes and new credentials; clusters keep running and are repaired',
    examples: ['quorate tenant suspend acme --reason "invoice 1042 is overdue"'],
    options: [required('--reason <text>', 'reason, visible to the tenant')],
    run: ([name = ''], flags: FlagsOf<'suspend'>) => load().suspend(terminal, name, flags),
  });
  leaf(tenant, {
    usage: 'resume <name>',
    about: 'End the suspension of a tenant',
    examples: ['quorate tenant resume acme'],
    run: ([name = ''], flags: SessionFlags) => load().resume(terminal, name, flags),
  });
  leaf(tenant, {
    usage: 'delete <name>',
    about: 'Delete a tenant that has no clusters; its audit log and usage records stay',
    examples: ['quorate tenant delete acme --confirm acme'],
    options: [
      option('--confirm <name>', 'confirm with the tenant name instead of a prompt'),
      option('--yes', 'skip the confirmation prompt'),
    ],
    run: ([name = ''], flags: FlagsOf<'remove'>) => load().remove(terminal, name, flags),
  });
  leaf(tenant, {
    usage: 'quota',
    about: "Show a tenant's quota and usage, or set limits with flags",
    examples: ['quorate tenant quota --tenant acme', 'quorate tenant quota --tenant acme --clusters 20'],
    options: [
      option('--clusters <number>', 'maximum number of clusters'),
      option(
        '--machines <number>',
        'maximum number of machines in templates, excluding managed control planes',
      ),
      option('--tokens <number>', 'maximum number of valid tokens'),
      option('--class <limits>', 'maximum machines of offered classes, such as small=5,large=default'),
    ],
    run: async (_, flags: QuotaFlags) => load().quota(terminal, flags),
  });
}

export function declareTokenCommands(program: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/access/tenant-actions') as typeof actions;
  const token = group(program, 'token', 'API tokens of the tenant');
  leaf(token, {
    usage: 'list',
    about: 'List tokens, without their secrets',
    examples: ['quorate token list'],
    run: (_, flags: SessionFlags) => load().listTokens(terminal, flags),
  }).alias('ls');
  leaf(token, {
    usage: 'create <name>',
    about: 'Create a token; it is shown once',
    examples: [
      'quorate token create ci --role operator --ttl 90d > token.txt',
      'quorate token create deploy --role operator --cluster shop,blog > token.txt',
      'quorate token create found --role admin --recovery "their laptop was stolen" --tenant acme',
    ],
    options: [
      required('--role <role>', 'viewer, operator or admin'),
      option('--cluster <names>', 'limit access to these clusters; viewer and operator roles only'),
      option('--ttl <duration>', 'validity period (default: no expiry)'),
      option(
        '--recovery <why>',
        'operators only: recover a tenant that lost its admins; valid after 24 hours',
      ),
    ],
    run: async ([name = ''], flags: FlagsOf<'createToken'>) => load().createToken(terminal, name, flags),
  });
  leaf(token, {
    usage: 'rotate <name>',
    about: "Rotate a token's secret; the new secret is shown once",
    examples: ['quorate token rotate ci --keep-former 1h > token.txt'],
    options: [option('--keep-former <duration>', 'how long the previous secret stays valid')],
    run: async ([name = ''], flags: FlagsOf<'rotateToken'>) => load().rotateToken(terminal, name, flags),
  });
  leaf(token, {
    usage: 'revoke <name>',
    about: 'Revoke a token immediately',
    examples: ['quorate token revoke ci'],
    run: ([name = ''], flags: SessionFlags) => load().revokeToken(terminal, name, flags),
  });
}
