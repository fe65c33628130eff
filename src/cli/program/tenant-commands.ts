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
    options: [option('--display-name <text>', 'how people call it')],
    run: ([name = ''], flags: FlagsOf<'create'>) => load().create(terminal, name, flags),
  });
  leaf(tenant, {
    usage: 'quota',
    about: 'Show how much a tenant may have, and has; with a number, set it',
    examples: ['quorate tenant quota --tenant acme', 'quorate tenant quota --tenant acme --clusters 20'],
    options: [
      option('--clusters <number>', 'so many clusters'),
      option('--machines <number>', 'so many machines in templates; managed control planes do not count'),
      option('--tokens <number>', 'so many tokens that are valid'),
    ],
    run: async (_, flags: QuotaFlags) => load().quota(terminal, flags),
  });
}

export function declareTokenCommands(program: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/access/tenant-actions') as typeof actions;
  const token = group(program, 'token', 'API tokens of the tenant');
  leaf(token, {
    usage: 'list',
    about: 'List the tokens, never their secrets',
    examples: ['quorate token list'],
    run: (_, flags: SessionFlags) => load().listTokens(terminal, flags),
  }).alias('ls');
  leaf(token, {
    usage: 'create <name>',
    about: 'Create a token and print it this one time',
    examples: [
      'quorate token create ci --role operator --ttl 90d > token.txt',
      'quorate token create deploy --role operator --cluster shop,blog > token.txt',
      'quorate token create found --role admin --recovery "their laptop was stolen" --tenant acme',
    ],
    options: [
      required('--role <role>', 'viewer, operator or admin'),
      option('--cluster <names>', 'it reaches these and nothing else; for viewer and operator'),
      option('--ttl <duration>', 'how long it is valid; for ever when left out'),
      option('--recovery <why>', 'as the platform, for a tenant that lost its admins; works after a day'),
    ],
    run: async ([name = ''], flags: FlagsOf<'createToken'>) => load().createToken(terminal, name, flags),
  });
  leaf(token, {
    usage: 'rotate <name>',
    about: 'Give a token a new secret and print it this one time',
    examples: ['quorate token rotate ci --keep-former 1h > token.txt'],
    options: [option('--keep-former <duration>', 'so long the secret before it works, too')],
    run: async ([name = ''], flags: FlagsOf<'rotateToken'>) => load().rotateToken(terminal, name, flags),
  });
  leaf(token, {
    usage: 'revoke <name>',
    about: 'Revoke a token at once',
    examples: ['quorate token revoke ci'],
    run: ([name = ''], flags: SessionFlags) => load().revokeToken(terminal, name, flags),
  });
}
