import type { Command, Option } from 'commander';
import type * as quotas from '../commands/quota/quota-actions';
import type * as actions from '../commands/tenancy/tenant-actions';
import { group, leaf, option, required, SELECTOR } from './declare-leaf';
import { METHOD } from './invitation-commands';
import { CLUSTERS, LAST_ADMIN, PREVIEW, SCOPE } from './member-commands';

const load = (): typeof actions => require('../commands/tenancy/tenant-actions') as typeof actions;

const loadQuotas = (): typeof quotas => require('../commands/quota/quota-actions') as typeof quotas;

const LIMITS = (): Option[] => [
  option('--clusters <number>', 'maximum number of clusters'),
  option('--machines <number>', 'maximum number of machines in templates, excluding managed control planes'),
  option('--tokens <number>', 'maximum number of valid tokens'),
  option('--service-addresses <number>', 'maximum number of service addresses'),
  option('--size <limits>', 'maximum control planes of each size, such as xs=2,s=unlimited,m=default'),
  option(
    '--other-sizes <limit>',
    'the same for each size without a limit of its own: a number, unlimited or default',
  ),
];

const CLASS_LIMITS = (): Option =>
  option('--class <limits>', 'maximum machines of offered classes, such as small=5,large=default');

export function declareTenantCommands(program: Command): void {
  const tenant = group(program, 'tenant', 'Tenants: list, create, suspend, delete, set quotas');
  leaf(tenant, {
    usage: 'list',
    about: 'List the tenants that the token may see',
    examples: ['quorate tenant list'],
    options: [SELECTOR(), option('--deleted', 'operators only: list the deleted tenants')],
    asOperator: (flags) => 'deleted' in flags,
    run: () => load().list,
  }).alias('ls');
  leaf(tenant, {
    usage: 'create <name>',
    about: 'Create a tenant, with its first members or an invitation link for its first admin',
    examples: [
      'quorate tenant create acme --display-name "Acme Inc."',
      'quorate tenant create trial --label customer=C-1042 --clusters 2 --size xs=2 --other-sizes 0',
      "quorate tenant create shop --member corp:shop-leads=admin --member 'corp:testers=operator,cluster=pr-*,ttl=30d,preview'",
    ],
    options: [
      option('--display-name <text>', 'display name'),
      option('--label <labels>', 'labels for the usage report, such as customer=C-1042,plan=trial'),
      option(
        '--member <issuer:group=role>',
        'a first member, with any of ,cluster=PREFIX* ,ttl=DURATION and ,preview; repeatable',
      ).argParser((value, earlier: string[] | undefined) => [...(earlier ?? []), value]),
      option('--admin <name>', 'name of the first admin (default: admin)'),
      METHOD(),
      ...LIMITS(),
      CLASS_LIMITS(),
    ],
    asOperator: true,
    run: () => load().create,
  });
  leaf(tenant, {
    usage: 'update <name>',
    about: "Change a tenant's display name or labels",
    examples: [
      'quorate tenant update acme --display-name "Acme Ltd."',
      'quorate tenant update acme --label plan=business,trial-',
    ],
    options: [
      option('--display-name <text>', 'display name'),
      option('--label <labels>', 'set labels with KEY=VALUE, or remove them with KEY-; the others stay'),
    ],
    asOperator: true,
    run: () => load().update,
  });
  leaf(tenant, {
    usage: 'suspend <name>',
    about: 'Block all changes and new credentials; clusters keep running and are repaired',
    examples: ['quorate tenant suspend acme --reason "invoice 1042 is overdue"'],
    options: [required('--reason <text>', 'reason, visible to the tenant')],
    asOperator: true,
    run: () => load().suspend,
  });
  leaf(tenant, {
    usage: 'resume <name>',
    about: 'End the suspension of a tenant',
    examples: ['quorate tenant resume acme'],
    asOperator: true,
    run: () => load().resume,
  });
  leaf(tenant, {
    usage: 'export-policy <name> <policy>',
    about: 'Set whether a tenant may export its clusters: default, deny, allow or allow-suspended',
    examples: ['quorate tenant export-policy acme allow'],
    asOperator: true,
    run: () => load().setExportPolicy,
  });
  leaf(tenant, {
    usage: 'delete <name>',
    about: 'Delete a tenant that has no clusters; its audit log and usage records stay',
    examples: ['quorate tenant delete acme --confirm acme'],
    options: [
      option('--confirm <name>', 'confirm with the tenant name instead of a prompt'),
      option('--yes', 'skip the confirmation prompt'),
    ],
    asOperator: true,
    run: () => load().remove,
  });
  leaf(tenant, {
    usage: 'quota',
    about: "Show a tenant's quota and usage, or set limits with flags",
    examples: [
      'quorate tenant quota --tenant acme',
      'quorate tenant quota --tenant acme --clusters 20',
      'quorate tenant quota --tenant trial --size xs=2 --other-sizes 0',
    ],
    options: [...LIMITS(), CLASS_LIMITS()],
    asOperator: (flags) =>
      ['clusters', 'machines', 'tokens', 'serviceAddresses', 'size', 'otherSizes', 'class'].some(
        (limit) => limit in flags,
      ),
    run: () => loadQuotas().quota,
  });
  leaf(tenant, {
    usage: 'quota-defaults',
    about:
      "Show the quota that new tenants get, or set it with flags. A size's limit applies to every tenant without its own",
    summary: 'Show or set the quota that new tenants get',
    examples: [
      'quorate tenant quota-defaults',
      'quorate tenant quota-defaults --clusters 5 --size xs=3,m=1 --other-sizes 0',
    ],
    options: LIMITS(),
    asOperator: true,
    run: () => loadQuotas().quotaDefaults,
  });
}

export function declareTokenCommands(program: Command): void {
  const token = group(program, 'token', 'API tokens of the tenant');
  leaf(token, {
    usage: 'list',
    about: 'List tokens, without their secrets',
    examples: ['quorate token list'],
    run: () => load().listTokens,
  }).alias('ls');
  leaf(token, {
    usage: 'create <name>',
    about: 'Create a token; it is shown once',
    examples: [
      'quorate token create ci --role operator --ttl 90d > token.txt',
      'quorate token create deploy --role operator --cluster shop,blog > token.txt',
      "quorate token create previews --role operator --cluster 'pr-*' > token.txt",
      'quorate token create found --role admin --recovery "their laptop was stolen" --tenant acme',
    ],
    options: [
      required('--role <role>', 'guest, viewer, operator or admin; in the tenant platform, a platform role'),
      CLUSTERS(),
      PREVIEW(),
      option('--ttl <duration>', 'validity period (default: no expiry)'),
      option(
        '--recovery <why>',
        'operators only: recover a tenant that lost its admins; valid after 24 hours',
      ),
    ],
    run: () => load().createToken,
  });
  leaf(token, {
    usage: 'rotate <name>',
    about: "Rotate a token's secret; the new secret is shown once",
    examples: ['quorate token rotate ci --keep-former 1h > token.txt'],
    options: [option('--keep-former <duration>', 'how long the previous secret stays valid')],
    run: () => load().rotateToken,
  });
  leaf(token, {
    usage: 'set-role <name> <role>',
    about:
      "Change a token's role. It keeps its secret, and its browser sessions, kubeconfigs and talosconfigs end",
    summary: "Change a token's role",
    examples: ['quorate token set-role bob viewer', 'quorate token set-role deploy operator --cluster shop'],
    options: SCOPE(),
    run: () => load().setTokenRole,
  });
  leaf(token, {
    usage: 'revoke <name>',
    about: 'Revoke a token and its open invitations, and list the tokens that it created',
    summary: 'Revoke a token immediately',
    examples: ['quorate token revoke ci'],
    options: [LAST_ADMIN()],
    run: () => load().revokeToken,
  });
}
