import type { Command, Option } from 'commander';
import type * as actions from '../commands/templates/template-actions';
import type * as views from '../commands/templates/template-views';
import type * as syncing from '../commands/templates/sync-action';
import type { FilesFlags } from '../commands/templates/template-batch';
import type * as offline from '../template/validate-offline';
import { WAIT_MINUTES } from '../default-wait';
import { CONSENT } from './consent-options';
import { group, leaf, option, required } from './declare-leaf';
import type * as conversion from '../commands/templates/convert-action';
import type * as starters from '../commands/templates/init-action';

const FILE = (): Option => required('-f, --file <path>', 'the template; - reads standard input');
const FILES = (): Option =>
  required('-f, --file <paths>', 'a template, a directory of them, or - for standard input; repeatable');
export const TIMEOUT = (): Option => option('--timeout <duration>', 'how long to wait', `${WAIT_MINUTES}m`);
export const WAIT = (): Option[] => [option('--wait', 'wait for the operation to finish'), TIMEOUT()];
const TERMS = (): Option[] => [
  option('--allow-unprotected', 'make a minor upgrade, or reboot an only machine, without a verified backup'),
];
const CONVERSION = (): Option[] => [
  option('--size <size>', 'control-plane size; by default one with as many machines'),
  option('--provider <name>', 'provider of the control plane'),
  option(
    '--class <[from=]class>',
    'class for a class, worker set or machine of the template, or for all that you lack; repeatable',
  ).argParser((value, earlier: string[] | undefined) => [...(earlier ?? []), value]),
  option(
    '--keep-machines',
    'keep the classes and machines that you lack, instead of using the offered class',
  ),
];
export const CHANGE = (): Option[] => [
  option('--dry-run', 'show the changes without applying them'),
  option('--preview-token <token>', 'apply only if the changes still match this preview'),
  ...CONSENT(),
  option('--no-destroy', 'fail if the change would wipe machines or delete data, even with --yes'),
  ...WAIT(),
];
export const CONFIRM = (): Option[] => [
  option('--confirm <name>', 'confirm with the cluster name instead of a prompt'),
  option('--yes', 'skip the confirmation prompt'),
];
export const DELETE = (): Option[] => [
  option('--allow-unprotected', 'also delete a cluster that has no backup and can get none'),
  ...CONFIRM(),
];

export function declareTemplateCommands(program: Command): void {
  const loadOffline = (): typeof offline => require('../template/validate-offline') as typeof offline;
  const load = (): typeof actions => require('../commands/templates/template-actions') as typeof actions;
  const loadViews = (): typeof views => require('../commands/templates/template-views') as typeof views;
  const template = group(
    program,
    'template',
    'Cluster templates: init, validate, diff, sync, export, delete',
  );
  leaf(template, {
    usage: 'init [starter]',
    about: 'Print a starter template (default: managed-xs); needs no server',
    examples: [
      'quorate template init > cluster.yaml',
      'quorate template init managed-ha --name shop > shop.yaml',
    ],
    options: [option('--name <name>', 'the cluster name'), option('--list', 'list the starter templates')],
    local: 'no-output',
    run: () => (require('../commands/templates/init-action') as typeof starters).init,
  });
  leaf(template, {
    usage: 'validate',
    about: 'Validate a template as a sync would, without applying it',
    examples: [
      'quorate template validate -f cluster.yaml',
      'quorate template validate -f cluster.yaml --offline',
    ],
    options: [FILES(), option('--offline', 'check without a server, and list the checks that were skipped')],
    run: () => (session, flags: FilesFlags & { readonly offline?: true }) =>
      (flags.offline === true ? loadOffline().validateOffline : load().validate)(session, flags),
  });
  leaf(template, {
    usage: 'render',
    about: "Render a template's machine sets, machines and weighted patches; secrets are redacted",
    examples: ['quorate template render -f cluster.yaml'],
    options: [FILE()],
    run: () => loadViews().render,
  });
  leaf(template, {
    usage: 'convert',
    about: 'Rewrite a template for a managed control plane and your machine classes, and list each change',
    examples: [
      'quorate template convert -f cluster.yaml > managed.yaml',
      'quorate template convert -f cluster.yaml --class gpu-nodes=gpu --class small > managed.yaml',
    ],
    options: [
      FILE(),
      option('--managed', 'convert to a managed control plane; this is the default'),
      ...CONVERSION(),
    ],
    run: () => (require('../commands/templates/convert-action') as typeof conversion).convert,
  });
  leaf(template, {
    usage: 'diff',
    about: 'Show the changes a sync would make, their impact and their order',
    examples: ['quorate template diff -f cluster.yaml', 'quorate template diff -f clusters/ --exit-code'],
    options: [FILES(), option('--exit-code', 'exit with code 20 if there are differences'), ...TERMS()],
    run: () => loadViews().diff,
  });
  leaf(template, {
    usage: 'export <cluster>',
    about: "Export a cluster's template; patches may contain secrets",
    examples: ['quorate template export shop > shop.yaml', 'quorate template export shop --dir shop'],
    options: [
      option('--dir <folder>', 'write the template and its referenced files to this directory'),
      option('--overwrite', 'overwrite existing files'),
      option('--generation <number>', 'export an earlier revision, as listed by template history'),
    ],
    run: () => loadViews().exportTemplate,
  });
  leaf(template, {
    usage: 'history <cluster>',
    about: 'List earlier template revisions, newest first; use export to get one',
    examples: [
      'quorate template history shop',
      'quorate template export shop --generation 3 > before.yaml && quorate template sync -f before.yaml',
    ],
    run: () => loadViews().history,
  });
  leaf(template, {
    usage: 'sync',
    about: 'Create or update a cluster from a template',
    examples: [
      'quorate template sync -f cluster.yaml --wait',
      'quorate template sync -f clusters/ --wait',
      'quorate template sync -f cluster.yaml --dry-run',
      'quorate template sync -f cluster.yaml --accept destroy,minor',
      'quorate template sync --convert -f omni-cluster.yaml --wait',
    ],
    options: [
      FILES(),
      ...CHANGE(),
      option('--no-revert', "fail if the sync would revert another writer's changes, even with --yes"),
      ...TERMS(),
      ...[option('--convert', 'convert the template first, as template convert does'), ...CONVERSION()].map(
        (one) => one.helpGroup('Conversion:'),
      ),
    ],
    run: () => (require('../commands/templates/sync-action') as typeof syncing).sync,
  });
  leaf(template, {
    usage: 'status',
    about: "Show a cluster's status and whether it matches the template",
    examples: ['quorate template status -f cluster.yaml', 'quorate template status -f cluster.yaml --wait'],
    options: [FILES(), ...WAIT()],
    run: () => load().status,
  });
  leaf(template, {
    usage: 'delete',
    about: 'Delete the cluster that the template describes',
    examples: ['quorate template delete -f cluster.yaml --confirm shop --wait'],
    options: [FILE(), ...DELETE(), ...WAIT()],
    run: () => load().remove,
  });
}
