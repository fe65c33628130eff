import type { Command } from 'commander';
import type * as actions from '../commands/machines/machine-control-actions';
import type { SessionFlags } from '../commands/session';
import { DRY_RUN, REASON } from './cluster-control-commands';
import { leaf, type ProgramContext } from './declare-leaf';
import { WAIT } from './template-commands';

const load = (): typeof actions => require('../commands/machines/machine-control-actions') as typeof actions;
type RemediateFlags = Parameters<(typeof actions)['request']>[3];

const REPAIRS = [
  ['restart-kubelet', 'restart-kubelet', 'Restart the kubelet of a managed machine'],
  ['reboot-machine', 'reboot', 'Reboot a managed machine'],
  ['power-cycle-machine', 'power-cycle', 'Power-cycle a managed machine'],
] as const;

export function declareMachineControlCommands(cluster: Command, { terminal }: ProgramContext): void {
  leaf(cluster, {
    usage: 'lock-machine <name> <machine>',
    about: 'Lock a worker against config changes, upgrades and replacement',
    examples: ['quorate cluster lock-machine shop shop-pool-4k2 --reason "long batch job"'],
    options: [REASON()],
    run: ([name = '', machine = ''], flags: actions.MarkFlags) =>
      load().mark(terminal, [name, machine], 'lock', flags),
  });
  leaf(cluster, {
    usage: 'unlock-machine <name> <machine>',
    about: 'Unlock a worker',
    examples: ['quorate cluster unlock-machine shop shop-pool-4k2'],
    run: ([name = '', machine = ''], flags: SessionFlags) =>
      load().mark(terminal, [name, machine], 'unlock', flags),
  });
  leaf(cluster, {
    usage: 'protect-machine <name> <machine>',
    alias: 'keep-machine',
    about: 'Exclude a machine from replacement, even if it is unhealthy',
    examples: ['quorate cluster protect-machine shop shop-pool-4k2 --reason "disk is being read"'],
    options: [REASON()],
    run: ([name = '', machine = ''], flags: actions.MarkFlags) =>
      load().mark(terminal, [name, machine], 'keep', flags),
  });
  leaf(cluster, {
    usage: 'unprotect-machine <name> <machine>',
    alias: 'unkeep-machine',
    about: 'Re-enable automatic replacement of a machine',
    examples: ['quorate cluster unprotect-machine shop shop-pool-4k2'],
    run: ([name = '', machine = ''], flags: SessionFlags) =>
      load().mark(terminal, [name, machine], 'unkeep', flags),
  });
  leaf(cluster, {
    usage: 'force-delete-machine <name> <machine>',
    alias: 'force-end',
    about: 'Stop waiting for an offline provider to destroy a machine; it may still exist',
    examples: [
      'quorate cluster force-delete-machine shop shop-pool-4k2 --reason "rack is gone for good" --dry-run',
    ],
    options: [REASON(), DRY_RUN()],
    run: ([name = '', machine = ''], flags: actions.MarkFlags) =>
      load().mark(terminal, [name, machine], 'force-end', flags),
  });
  leaf(cluster, {
    usage: 'remediate-machine <name> <machine>',
    about: 'Replace a machine now, if safety checks allow it',
    examples: ['quorate cluster remediate-machine shop shop-pool-4k2 --reason "bad disk" --wait'],
    options: [REASON(), DRY_RUN(), ...WAIT()],
    run: ([name = '', machine = ''], flags: RemediateFlags) =>
      load().request(terminal, [name, machine], 'remediate', flags),
  });
  for (const [command, verb, about] of REPAIRS) {
    leaf(cluster, {
      usage: `${command} <name> <machine>`,
      about: `${about}, if safety checks allow it (platform operators)`,
      examples: [`quorate cluster ${command} shop shop-cp-4k2 --tenant acme --reason "API is slow" --wait`],
      options: [REASON(), DRY_RUN(), ...WAIT()],
      run: ([name = '', machine = ''], flags: RemediateFlags) =>
        load().request(terminal, [name, machine], verb, { ...flags, asOperator: true }),
    });
  }
}
