import { Option, type Command } from 'commander';
import type * as actions from '../commands/releases/release-actions';
import { group, leaf, option, required } from './declare-leaf';

export function declareReleaseCommands(program: Command): void {
  const load = (): typeof actions => require('../commands/releases/release-actions') as typeof actions;
  const release = group(program, 'release', 'Manage Talos and Kubernetes releases, and version policies');
  leaf(release, {
    usage: 'list',
    about: 'List known releases, newest first',
    examples: ['quorate release list'],
    run: () => load().list,
  }).alias('ls');
  leaf(release, {
    usage: 'withdraw <version>',
    about: 'Stop offering a release, and stop the upgrades to it; machines that run it keep it',
    summary: 'Stop offering a release, and stop the upgrades to it',
    examples: ['quorate release withdraw 1.13.8 --reason "etcd loses writes" --use 1.13.9'],
    options: [
      required('--reason <text>', 'reason, visible to tenants'),
      required('--use <version>', 'the release to use instead'),
    ],
    asOperator: true,
    run: () => load().withdraw,
  });
  leaf(release, {
    usage: 'restore <version>',
    about: 'Restore a withdrawn release',
    examples: ['quorate release restore 1.13.8'],
    asOperator: true,
    run: () => load().restore,
  });
  leaf(release, {
    usage: 'list-kubernetes',
    about: 'List the Kubernetes release that each minor version resolves to',
    examples: ['quorate release list-kubernetes'],
    run: () => load().listKubernetes,
  });
  leaf(release, {
    usage: 'add-kubernetes <version>',
    about: 'Add or restore a Kubernetes patch release; clusters that follow its minor version get it',
    examples: ['quorate release add-kubernetes 1.36.9'],
    asOperator: true,
    run: () => load().putKubernetes,
  });
  leaf(release, {
    usage: 'withdraw-kubernetes <version>',
    about: 'Refuse a Kubernetes patch release for new clusters and upgrades',
    examples: ['quorate release withdraw-kubernetes 1.36.9 --reason "the kubelet leaks memory"'],
    options: [required('--reason <text>', 'reason, visible to tenants')],
    asOperator: true,
    run: () => load().putKubernetes,
  });
  leaf(release, {
    usage: 'policy [scope]',
    about: 'Show the Talos version policy, or update it with flags',
    examples: [
      'quorate release policy',
      'quorate release policy --end-of-support refuse --grace-days 60',
      'quorate release policy tenant/acme --only 1.13.9,1.14.0',
      'quorate release policy tier/xl --managed-minimum ""',
    ],
    options: [
      option('--managed-minimum <version>', 'minimum Talos version for managed clusters; "" to inherit'),
      option(
        '--general-minimum <version>',
        "minimum Talos version for new clusters on a tenant's own machines",
      ),
      new Option('--prereleases <word>', 'whether to offer prereleases').choices(['allow', 'refuse', '']),
      option('--end-of-support <word>', 'warn or refuse when a minor version is out of community support'),
      option(
        '--grace-days <number>',
        'days after the next minor release until the end-of-support rule applies',
      ),
      option('--only <versions>', 'offer only these versions (comma-separated)'),
    ],
    asOperator: true,
    run: () => load().policy,
  });
}
