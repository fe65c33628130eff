import type { Command } from 'commander';
import type * as actions from '../commands/access/tenant-actions';
import type { QuotaFlags } from '../commands/access/tenant-actions';
import type { SessionFlags } from '../commands/session';
import { group, leaf, option, required, type ProgramContext } from './declare-leaf';

type FlagsOf<K extends 'create' | 'createToken' | 'rotateToken'> = Parameters<(typeof actions)[K]>[2];

export function declareTenantCommands(program: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/access/tenant-actions') as typeof actions;
  const tenant = group(program, 'tenant', 'Tenants: list, create, set quotas');
  leaf(tenant, {
    usage: 'list',
    about: 'List the tenants that the token may see',
    examples: ['quorate tenant list'],
    run: (_, flags: SessionFlags) => load().list(terminal, flags),
  }).alias('ls');
  leaf(tenant, {
    usage: 'create <name>',
    about: 'Create a tenant',
    examples: ['quorate tenant create acme --display-name "Acme Inc." --tenant platform'],
    options: [option('--display-name <text>', 'display name')],
    run: ([name = ''], flags: FlagsOf<'create'>) => load().create(terminal, name, flags),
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
