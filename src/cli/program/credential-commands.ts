import type { Command } from 'commander';
import type * as actions from '../commands/clusters/credential-actions';
import type * as plugin from '../commands/clusters/kubernetes-credential';
import { group, leaf, option, required } from './declare-leaf';

const FILE = () => option('--file <path>', 'write to this file, readable only by you, instead of printing');

const load = (): typeof actions => require('../commands/clusters/credential-actions') as typeof actions;

/** @param isAlias declares `quorate kubeconfig`, which help does not list. */
export function declareKubeconfigCommand(parent: Command, isAlias = false): void {
  leaf(parent, {
    usage: 'kubeconfig <name>',
    about: isAlias ? 'Another name of quorate cluster kubeconfig' : 'Issue a short-lived kubeconfig',
    ...(isAlias && { isHidden: true }),
    examples: [
      'quorate cluster kubeconfig shop --merge',
      'quorate cluster kubeconfig shop --file shop.kubeconfig',
      'quorate cluster kubeconfig shop --ttl 8h > shop.kubeconfig',
      'quorate cluster kubeconfig shop --exec --file ~/.kube/shop',
    ],
    options: [
      FILE(),
      option('--ttl <duration>', 'validity period, at most 24h', '1h'),
      option('--exec', 'embed no certificate: kubectl gets one from quorate while your token is valid'),
      option('--merge', 'add a context like that of --exec to your kubeconfig, or to --file'),
      option(
        '--break-glass',
        'for admins: bypass RBAC as a member of system:masters; audited, and not revocable',
      ),
    ],
    run: () => load().kubeconfig,
  });
}

export function declareCredentialCommands(cluster: Command): void {
  declareKubeconfigCommand(cluster);
  leaf(cluster, {
    usage: 'talosconfig <name>',
    about: 'Issue a short-lived talosconfig for your own machines in a cluster',
    summary: 'Issue a short-lived talosconfig for your machines',
    examples: [
      'quorate cluster talosconfig shop --file shop.talosconfig',
      'talosctl --talosconfig shop.talosconfig --nodes shop-worker-1 services',
    ],
    options: [FILE(), option('--ttl <duration>', 'validity period, at most 24h', '8h')],
    run: () => load().talosconfig,
  });
}

export function declareSupportCredentialCommands(support: Command): void {
  const kinds = [
    ['talosconfig', 'In a session: issue a read-only talosconfig for managed machines'],
    ['kubeconfig', 'In an elevated session: issue a read-only kubeconfig without Secrets'],
  ] as const;
  for (const [kind, about] of kinds) {
    leaf(support, {
      usage: `${kind} <cluster>`,
      about,
      examples: [`quorate support ${kind} shop --context support-acme --file shop.${kind}`],
      options: [FILE()],
      run: () => load().forSupport(kind),
    });
  }
}

/** Commands that kubectl runs. */
export function declareCredentialPlugins(program: Command): void {
  const load = (): typeof plugin => require('../commands/clusters/kubernetes-credential') as typeof plugin;
  leaf(group(program, 'credential', 'Credential plugin for kubectl'), {
    usage: 'kubernetes',
    about: 'Print a one-hour client certificate for kubectl, renewed after 30 minutes',
    examples: ['quorate credential kubernetes --cluster shop'],
    options: [
      required('--cluster <name>', 'the cluster'),
      option('--user <name>', 'fail unless the token belongs to this kubeconfig user'),
    ],
    isQuiet: true,
    run: () => load().kubernetes,
  });
}
