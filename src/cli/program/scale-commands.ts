import type { Command, Option } from 'commander';
import type * as actions from '../commands/templates/scale-actions';
import type * as settings from '../commands/templates/setting-actions';
import { aliasOf, leaf, option, group, required } from './declare-leaf';
import { WAIT, CHANGE } from './template-commands';

const load = (): typeof actions => require('../commands/templates/scale-actions') as typeof actions;

const RANGE = (): Option[] => [
  option('--min <count>', 'fewest workers of an autoscaled pool (default: 0 for a new range)'),
  option('--max <count>', 'most workers of an autoscaled pool'),
];

/** Every command takes a number of workers as --workers or --count, and a pool's commands also as --size. */
const withAliases = (workers: Option, ...more: string[]): Option[] => [
  workers,
  ...['--count', ...more].map((flag) => aliasOf(workers, `${flag} <count>`)),
];
const POOL_WORKERS = (about: string): Option[] => withAliases(option('--workers <count>', about), '--size');

export function declareScaleCommands(cluster: Command): void {
  leaf(cluster, {
    usage: 'create <name>',
    about: 'Create a cluster with a managed control plane, without a template file',
    summary: 'Create a cluster without a template file',
    examples: [
      'quorate cluster create shop --recommended --workers 2 --wait',
      'quorate cluster create shop --size m --workers 3 --class small',
      'quorate cluster create pr-17 --ttl 4h --label team=payments',
    ],
    options: [
      option('--recommended', "use the console's defaults: run metrics-server, and add two workers"),
      option('--size <size>', 'size of the control plane; see quorate options', 'xs'),
      ...withAliases(option('--workers <count>', 'number of workers; pods need at least one (default: 0)')),
      option('--class <name>', "the workers' machine class (default: the smallest that the platform offers)"),
      option('--talos <version>', "Talos version (default: the starter templates')"),
      option('--kubernetes <version>', "Kubernetes version (default: the installation's)"),
      option('--label <labels>', 'labels as KEY=VALUE, separated by commas'),
      option('--ttl <duration>', 'delete the cluster after this time, from 1m to 365d'),
      option('--dry-run', 'show the changes without applying them'),
      ...WAIT(),
    ],
    run: () => load().create,
  });
  leaf(cluster, {
    usage: 'scale <name> [set=count...]',
    about:
      'Set the number of machines of a self-hosted control plane. For workers, use quorate cluster pool scale.',
    summary: 'Scale a self-hosted control plane',
    examples: ['quorate cluster scale shop control-planes=3 --wait'],
    options: [
      ...withAliases(option('--workers <count>', 'workers of the only pool').hideHelp()),
      ...CHANGE(),
    ],
    run: () => load().scale,
  });
  leaf(cluster, {
    usage: 'resize <name> <size>',
    about: 'Resize a managed control plane, one machine at a time',
    summary: 'Resize a managed control plane',
    examples: ['quorate cluster resize shop m --dry-run', 'quorate cluster resize shop m --wait'],
    options: CHANGE(),
    run: () => load().resize,
  });
  const pool = group(cluster, 'pool', 'List, add, scale and remove worker pools');
  leaf(pool, {
    usage: 'list <cluster>',
    about: 'List the worker pools, and how many of their machines are ready',
    examples: ['quorate cluster pool list shop'],
    run: () => load().listPools,
  }).alias('ls');
  leaf(pool, {
    usage: 'add <cluster> <pool>',
    aliases: ['create'],
    about: 'Add a worker pool; equivalent to syncing the template with another Workers document',
    examples: [
      'quorate cluster pool add shop general --class small --workers 2 --wait',
      'quorate cluster pool add shop batch --class small --min 0 --max 10',
    ],
    options: [
      required('--class <name>', 'machine class; see quorate machine-class list'),
      ...POOL_WORKERS('fixed number of workers (default: 1)'),
      ...RANGE(),
      ...CHANGE(),
    ],
    run: () => load().addPool,
  });
  leaf(pool, {
    usage: 'scale <cluster> <pool> [count]',
    about: 'Set the number of workers in a pool',
    examples: [
      'quorate cluster pool scale shop general 5 --wait',
      'quorate cluster pool scale shop general 4 --remove shop-general-0a1b2c3d4e5f',
    ],
    options: [
      ...POOL_WORKERS('number of workers, in place of the argument'),
      option(
        '--remove <names>',
        'the machines to remove (default: unhealthy ones, then cordoned ones, then the newest; those with claimed local volumes last)',
      ),
      ...CHANGE(),
    ],
    run: () => load().scalePool,
  });
  leaf(pool, {
    usage: 'set <cluster> <pool>',
    about: "Change a pool's class, the labels and taints of its Nodes, or its repair policy",
    summary: "Change a pool's class, labels, taints or repair policy",
    examples: [
      'quorate cluster pool set shop general --class large --wait',
      'quorate cluster pool set shop batch --label tier=batch --taint dedicated=batch:NoSchedule',
    ],
    options: [
      option('--class <name>', 'replace the workers with machines of this class'),
      option('--max-surge <count>', 'new workers that may join before old ones leave'),
      option('--label <labels>', 'KEY=VALUE to set a label of the Nodes, or KEY- to remove it'),
      option('--taint <taints>', 'KEY=VALUE:EFFECT or KEY:EFFECT to set a taint, or KEY- to remove it'),
      option('--repair <state>', 'on or off'),
      option('--repair-after <duration>', 'how long a worker may be unhealthy'),
      option(
        '--max-unhealthy <limit>',
        'a number or a percentage above which only lost workers are replaced',
      ),
      ...CHANGE(),
    ],
    run: () => (require('../commands/templates/setting-actions') as typeof settings).setPool,
  });
  leaf(pool, {
    usage: 'autoscale <cluster> <pool>',
    about:
      'Let a pool scale with its pods, change one or both ends of its range, or give it a fixed size again',
    summary: 'Let a pool scale with its pods',
    examples: [
      'quorate cluster pool autoscale shop general --min 1 --max 10',
      'quorate cluster pool autoscale shop general --workers 3',
    ],
    options: [...RANGE(), ...POOL_WORKERS('turn autoscaling off, and keep this many workers'), ...CHANGE()],
    run: () => load().autoscalePool,
  });
  leaf(pool, {
    usage: 'remove <cluster> <pool>',
    about: 'Remove a worker pool; its machines are drained and wiped',
    examples: ['quorate cluster pool remove shop general --wait'],
    options: CHANGE(),
    run: () => load().removePool,
  });
}
