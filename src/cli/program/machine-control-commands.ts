import type { Command } from 'commander';
import type * as clusters from '../commands/clusters/cluster-actions';
import type * as configs from '../commands/clusters/config-actions';
import type * as actions from '../commands/clusters/machine-control-actions';
import { group, leaf, option, WATCH } from './declare-leaf';
import { REASON, DRY_RUN } from './cluster-control-commands';
import { WAIT } from './template-commands';

const load = (): typeof actions => require('../commands/clusters/machine-control-actions') as typeof actions;
const loadClusters = (): typeof clusters =>
  require('../commands/clusters/cluster-actions') as typeof clusters;
const loadConfigs = (): typeof configs => require('../commands/clusters/config-actions') as typeof configs;

export function declareMachineControlCommands(cluster: Command): void {
  const machine = group(cluster, 'machine', 'List, lock, protect and replace machines');
  leaf(machine, {
    usage: 'list <cluster>',
    about: 'List the machines of a cluster',
    examples: ['quorate cluster machine list shop'],
    options: [WATCH()],
    run: () => loadClusters().machines,
  }).alias('ls');
  leaf(machine, {
    usage: 'configs <cluster>',
    about: 'Show the wanted and the running image of your machines, and whether their configs are current',
    examples: ['quorate cluster machine configs shop'],
    run: () => loadConfigs().machineConfigs,
  });
  leaf(machine, {
    usage: 'platform-settings <cluster>',
    about: 'List the config fields that the platform owns, which your patches cannot set',
    examples: ['quorate cluster machine platform-settings shop'],
    run: () => loadConfigs().platformSettings,
  });
  leaf(machine, {
    usage: 'lock <cluster> <machine>',
    about: 'Lock a worker against config changes, upgrades and replacement',
    examples: ['quorate cluster machine lock shop shop-pool-4k2 --reason "long batch job"'],
    options: [REASON(), DRY_RUN()],
    run: () => load().mark('lock'),
  });
  leaf(machine, {
    usage: 'unlock <cluster> <machine>',
    about: 'Unlock a worker',
    examples: ['quorate cluster machine unlock shop shop-pool-4k2'],
    run: () => load().unmark('unlock'),
  });
  leaf(machine, {
    usage: 'protect <cluster> <machine>',
    about: 'Exclude a machine from replacement, or withdraw the replacement of a worker',
    examples: ['quorate cluster machine protect shop shop-pool-4k2 --reason "disk is being read"'],
    options: [REASON(), DRY_RUN()],
    run: () => load().mark('keep'),
  });
  leaf(machine, {
    usage: 'unprotect <cluster> <machine>',
    about: 'Re-enable automatic replacement of a machine',
    examples: ['quorate cluster machine unprotect shop shop-pool-4k2'],
    run: () => load().unmark('unkeep'),
  });
  leaf(machine, {
    usage: 'replace <cluster> <machine>',
    about: 'Replace a machine now, if safety checks allow it',
    examples: ['quorate cluster machine replace shop shop-pool-4k2 --reason "bad disk" --wait'],
    options: [REASON(), DRY_RUN(), ...WAIT()],
    run: () => load().request('remediate'),
  });
  leaf(machine, {
    usage: 'force-delete <cluster> <machine>',
    about: "Force a stuck machine's removal, without waiting for its drain or its provider",
    examples: [
      'quorate cluster machine force-delete shop shop-pool-4k2 --reason "rack is gone for good" --dry-run',
    ],
    options: [
      REASON(),
      option('--destroy', 'have the provider delete the VM by its ID, which may have been reused'),
      option('--confirm <name>', 'confirm --destroy with the machine name instead of a prompt'),
      DRY_RUN(),
    ],
    run: () => load().forceDelete,
  });
}
