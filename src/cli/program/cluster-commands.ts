import type { Command } from 'commander';
import type * as actions from '../commands/clusters/cluster-actions';
import { group, leaf, SELECTOR, WATCH } from './declare-leaf';
import { declareTimelineCommand } from './operation-commands';
import { declareMonitoringCommands } from './monitoring-commands';
import { declareCredentialCommands } from './credential-commands';
import { declareExportCommand } from './export-commands';
import { declareAddressCommands } from './address-commands';
import { declareScaleCommands } from './scale-commands';
import { declareMachineControlCommands } from './machine-control-commands';
import { declareSettingCommands } from './setting-commands';
import { declareClusterControlCommands, declareOperatorActions } from './cluster-control-commands';
import { DELETE, WAIT } from './template-commands';
import { declareUpgradeCommands } from './upgrade-commands';

const load = (): typeof actions => require('../commands/clusters/cluster-actions') as typeof actions;

export function declareClusterCommands(program: Command): void {
  const cluster = group(
    program,
    'cluster',
    'Create, list, explain, scale, upgrade, delete; get a kubeconfig',
  );
  cluster.commandsGroup('Inspect and access:');
  leaf(cluster, {
    usage: 'list',
    about: 'List the clusters',
    examples: ['quorate cluster list', 'quorate cluster list --selector team=payments --watch'],
    options: [SELECTOR(), WATCH()],
    run: () => load().list,
  }).alias('ls');
  leaf(cluster, {
    usage: 'get <name>',
    about: 'Show a cluster with its endpoint, pools and labels',
    examples: ['quorate cluster get shop -o yaml'],
    options: [WATCH()],
    run: () => load().get,
  });
  leaf(cluster, {
    usage: 'status <name>',
    aliases: ['describe'],
    about: 'Show conditions, machines and the latest operation; problems first',
    summary: 'Show conditions and machines, problems first',
    examples: ['quorate cluster status shop', 'quorate cluster status shop --watch'],
    options: [WATCH()],
    run: () => load().status,
  });
  leaf(cluster, {
    usage: 'explain <name>',
    about: 'Show the next steps, pending waits and blocked actions, with reasons',
    summary: 'Show what happens next, and what is blocked',
    examples: ['quorate cluster explain shop'],
    options: [WATCH()],
    run: () => load().explain,
  });
  declareTimelineCommand(cluster);
  declareMonitoringCommands(cluster);
  declareCredentialCommands(cluster);
  declareExportCommand(cluster);
  cluster.commandsGroup('Create and modify:');
  declareScaleCommands(cluster);
  declareAddressCommands(cluster);
  declareMachineControlCommands(cluster);
  declareSettingCommands(cluster);
  declareClusterControlCommands(cluster);
  leaf(cluster, {
    usage: 'delete <name>',
    about: 'Delete a cluster with all its machines',
    examples: ['quorate cluster delete shop', 'quorate cluster delete shop --confirm shop --wait'],
    options: [...DELETE(), ...WAIT()],
    run: () => load().remove,
  });
  cluster.commandsGroup('Upgrade:');
  declareUpgradeCommands(cluster);
  cluster.commandsGroup('Other:').helpCommand('help [command]', 'Show help for a command');
  declareOperatorActions(cluster);
}
