import type { Command, Option } from 'commander';
import type * as actions from '../commands/upgrades/upgrade-actions';
import { leaf, option, type ProgramContext } from './declare-leaf';
import { WAIT } from './template-commands';

const VERSIONS = (): Option[] => [
  option('--talos <version>', 'target Talos version'),
  option('--kubernetes <version>', 'target Kubernetes version'),
  option('--allow-unprotected', 'upgrade a single-machine control plane without a verified backup'),
];

export function declareUpgradeCommands(cluster: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/upgrades/upgrade-actions') as typeof actions;
  leaf(cluster, {
    usage: 'plan-upgrade <name>',
    about: 'Preview an upgrade: whether it is allowed, what it waits for, and the machine order',
    examples: ['quorate cluster plan-upgrade shop --kubernetes v1.36.3'],
    options: VERSIONS(),
    run: ([name = ''], flags: actions.VersionFlags) => load().planUpgrade(terminal, name, flags),
  });
  leaf(cluster, {
    usage: 'start-upgrade <name>',
    about: 'Upgrade a cluster; equivalent to syncing the template with new versions',
    examples: [
      'quorate cluster start-upgrade shop --kubernetes v1.36.3 --wait',
      'quorate cluster start-upgrade shop --talos v1.13.9 --kubernetes v1.36.3',
    ],
    options: [...VERSIONS(), ...WAIT()],
    run: ([name = ''], flags: Parameters<typeof actions.startUpgrade>[2]) =>
      load().startUpgrade(terminal, name, flags),
  });
}
