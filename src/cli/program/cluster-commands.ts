import type { Command } from 'commander';
import type * as actions from '../commands/clusters/cluster-actions';
import type { SessionFlags } from '../commands/session';
import type { WatchFlags } from '../watch/show';
import { declareClusterControlCommands, declareUpgradeControlCommands } from './cluster-control-commands';
import { declareCredentialCommands } from './credential-commands';
import { group, leaf, WATCH, type ProgramContext } from './declare-leaf';
import { declareMachineControlCommands } from './machine-control-commands';
import { declareTimelineCommand } from './operation-commands';
import { declareScaleCommands } from './scale-commands';
import { CONFIRM, WAIT } from './template-commands';
import { declareUpgradeCommands } from './upgrade-commands';
import { declareMonitoringCommands } from './monitoring-commands';

type FlagsOf<K extends 'remove' | 'retryUpgrade'> = Parameters<(typeof actions)[K]>[2];

export function declareClusterCommands(program: Command, context: ProgramContext): void {
  const { terminal } = context;
  const load = (): typeof actions => require('../commands/clusters/cluster-actions') as typeof actions;
  const cluster = group(
    program,
    'cluster',
    'Create, list, explain, scale, upgrade, delete; get a kubeconfig',
  );
  cluster.commandsGroup('Inspect:');
  leaf(cluster, {
    usage: 'list',
    about: 'List the clusters',
    examples: ['quorate cluster list', 'quorate cluster list --watch'],
    options: [WATCH()],
    run: (_, flags: WatchFlags) => load().list(terminal, flags),
  }).alias('ls');
  leaf(cluster, {
    usage: 'get <name>',
    about: 'Show one cluster',
    examples: ['quorate cluster get shop -o yaml'],
    options: [WATCH()],
    run: ([name = ''], flags: WatchFlags) => load().get(terminal, name, flags),
  });
  leaf(cluster, {
    usage: 'status <name>',
    about: 'Show conditions, machines and the latest operation; problems first',
    examples: ['quorate cluster status shop', 'quorate cluster status shop --watch'],
    options: [WATCH()],
    run: ([name = ''], flags: WatchFlags) => load().status(terminal, name, flags),
  });
  leaf(cluster, {
    usage: 'explain <name>',
    about: 'Show the next steps, pending waits and blocked actions, with reasons',
    examples: ['quorate cluster explain shop'],
    options: [WATCH()],
    run: ([name = ''], flags: WatchFlags) => load().explain(terminal, name, flags),
  });
  leaf(cluster, {
    usage: 'machines <name>',
    about: 'List the machines of a cluster',
    examples: ['quorate cluster machines shop'],
    options: [WATCH()],
    run: ([name = ''], flags: WatchFlags) => load().machines(terminal, name, flags),
  });
  declareTimelineCommand(cluster, context);
  declareMonitoringCommands(cluster, context);
  cluster.commandsGroup('Access:');
  declareCredentialCommands(cluster, context);
  cluster.commandsGroup('Create and modify:');
  declareScaleCommands(cluster, context);
  declareClusterControlCommands(cluster, context);
  leaf(cluster, {
    usage: 'delete <name>',
    about: 'Delete a cluster with all its machines',
    examples: ['quorate cluster delete shop', 'quorate cluster delete shop --confirm shop --wait'],
    options: [...CONFIRM(), ...WAIT()],
    run: ([name = ''], flags: FlagsOf<'remove'>) => load().remove(terminal, name, flags),
  });
  cluster.commandsGroup('Upgrade:');
  leaf(cluster, {
    usage: 'upgrades <name>',
    about: 'List Talos and Kubernetes upgrade targets, and why others are unavailable',
    examples: ['quorate cluster upgrades shop'],
    run: ([name = ''], flags: SessionFlags) => load().upgrades(terminal, name, flags),
  });
  declareUpgradeCommands(cluster, context);
  leaf(cluster, {
    usage: 'retry-upgrade <name>',
    about: 'Retry a halted or aborted upgrade or config rollout',
    examples: ['quorate cluster retry-upgrade shop --wait'],
    options: WAIT(),
    run: ([name = ''], flags: FlagsOf<'retryUpgrade'>) => load().retryUpgrade(terminal, name, flags),
  });
  declareUpgradeControlCommands(cluster, context);
  cluster.commandsGroup('Machine maintenance:');
  declareMachineControlCommands(cluster, context);
}
