import type { Command, Option } from 'commander';
import type * as actions from '../commands/operations/operation-actions';
import { group, leaf, option, WATCH } from './declare-leaf';
import { TIMEOUT } from './template-commands';

const load = (): typeof actions => require('../commands/operations/operation-actions') as typeof actions;

const LIST = (): Option[] => [
  option('--cluster <name>', 'filter by cluster'),
  option('--limit <rows>', 'maximum number of results, newest first', '50'),
  WATCH(),
];

export function declareTimelineCommand(cluster: Command): void {
  leaf(cluster, {
    usage: 'timeline <name>',
    aliases: ['events'],
    about: "List a cluster's events, condition changes and operations, newest first",
    summary: 'List events, condition changes and operations',
    examples: ['quorate cluster timeline shop --limit 200'],
    options: [option('--limit <rows>', 'maximum number of results, newest first', '50'), WATCH()],
    run: () => load().timeline,
  });
}

export function declareOperationCommands(program: Command): void {
  const operation = group(program, 'operation', 'Long-running operations: list, get, watch');
  leaf(operation, {
    usage: 'list',
    about: 'List the operations, newest first',
    examples: ['quorate operation list --cluster shop'],
    options: LIST(),
    run: () => load().list,
  }).alias('ls');
  leaf(operation, {
    usage: 'get <id>',
    about: 'Show one operation with its steps',
    examples: ['quorate operation get 01930b6e-7c00-7000-8000-000000000000'],
    run: () => load().get,
  });
  leaf(operation, {
    usage: 'watch <id>',
    about: 'Watch an operation until it ends; Ctrl-C does not cancel the operation',
    examples: ['quorate operation watch 01930b6e-7c00-7000-8000-000000000000'],
    options: [TIMEOUT()],
    run: () => load().watch,
  });
  leaf(program, {
    usage: 'events',
    about: 'List events, newest first',
    examples: ['quorate events --cluster shop', 'quorate events --watch -o json | jq .message'],
    options: LIST(),
    run: () => load().events,
  });
  leaf(program, {
    usage: 'stuck',
    about: 'List stuck resources and safe ways to fix them',
    examples: ['quorate stuck --cluster shop', 'quorate stuck --all'],
    options: [
      option('--cluster <name>', 'filter by cluster'),
      option('--all', 'operators only: include all tenants and unowned machines'),
    ],
    asOperator: (flags) => 'all' in flags,
    run: () => load().stuck,
  });
}

export function declareOptionsCommand(program: Command): void {
  leaf(program, {
    usage: 'options',
    about: 'Show the available sizes, versions and providers',
    examples: ['quorate options'],
    run: () => load().options,
  });
}
