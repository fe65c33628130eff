import type { Command, Option } from 'commander';
import type * as actions from '../commands/upgrades/upgrade-actions';
import type * as clusters from '../commands/clusters/cluster-actions';
import type * as controls from '../commands/clusters/cluster-control-actions';
import { CONSENT } from './consent-options';
import { option, leaf, group } from './declare-leaf';
import { WAIT } from './template-commands';
import { REASON } from './cluster-control-commands';
import { declareWindowCommands } from './setting-commands';

const load = (): typeof actions => require('../commands/upgrades/upgrade-actions') as typeof actions;
const loadClusters = (): typeof clusters =>
  require('../commands/clusters/cluster-actions') as typeof clusters;
const loadControls = (): typeof controls =>
  require('../commands/clusters/cluster-control-actions') as typeof controls;

const VERSIONS = (): Option[] => [
  option('--talos <version>', 'target Talos version'),
  option('--kubernetes <version>', 'target Kubernetes version'),
  option('--allow-unprotected', 'make a minor upgrade, or reboot an only machine, without a verified backup'),
];

export function declareUpgradeCommands(cluster: Command): void {
  leaf(cluster, {
    usage: 'upgrade <name>',
    about: 'Upgrade Talos or Kubernetes; equivalent to syncing the template with new versions',
    summary: 'Upgrade Talos or Kubernetes',
    examples: [
      'quorate cluster upgrade shop --kubernetes v1.36.3 --dry-run',
      'quorate cluster upgrade shop --talos v1.13.9 --kubernetes v1.36.3 --wait',
    ],
    options: [
      ...VERSIONS(),
      option('--dry-run', 'show whether it is allowed, what it waits for, and the machine order'),
      ...CONSENT(),
      ...WAIT(),
    ],
    run: () => load().upgrade,
  });
  leaf(cluster, {
    usage: 'upgrades <name>',
    about:
      'List Talos and Kubernetes upgrade targets, the return after a failed upgrade, and why others are unavailable',
    summary: 'List the versions that a cluster can upgrade to',
    examples: ['quorate cluster upgrades shop'],
    run: () => loadClusters().upgrades,
  });
  const rollout = group(cluster, 'rollout', 'Follow, pause, abort or retry upgrades and reboots');
  leaf(rollout, {
    usage: 'status <cluster>',
    about: 'Show upgrade and reboot progress, and who paused it',
    examples: ['quorate cluster rollout status shop'],
    run: () => loadControls().rollout(),
  });
  leaf(rollout, {
    usage: 'pause <cluster>',
    about: 'Pause the rollout after the current machine finishes',
    examples: ['quorate cluster rollout pause shop --reason "sale"'],
    options: [REASON()],
    run: () => loadControls().rollout('pause'),
  });
  leaf(rollout, {
    usage: 'resume <cluster>',
    about: 'Resume paused upgrades and reboots',
    examples: ['quorate cluster rollout resume shop'],
    run: () => loadControls().rollout('resume'),
  });
  leaf(rollout, {
    usage: 'abort <cluster>',
    about:
      'Give the rollout up after the current machine; a Talos image that awaits its reboot is undone with a reboot',
    summary: 'Give the rollout up after the current machine',
    examples: ['quorate cluster rollout abort shop --reason "wrong version"'],
    options: [REASON()],
    run: () => loadControls().rollout('abort'),
  });
  leaf(rollout, {
    usage: 'retry <cluster>',
    about: 'Retry a halted or aborted upgrade or config rollout; a withdrawn Talos release is not installed',
    summary: 'Retry a halted or aborted upgrade or config rollout',
    examples: [
      'quorate cluster rollout retry shop --wait',
      'quorate cluster rollout retry shop --tenant acme',
    ],
    options: WAIT(),
    run: () => loadClusters().retryUpgrade,
  });
  declareWindowCommands(cluster);
}
