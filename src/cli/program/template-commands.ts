import type { Command, Option } from 'commander';
import type * as actions from '../commands/templates/template-actions';
import type { SessionFlags } from '../commands/session';
import type * as looks from '../commands/templates/template-views';
import { group, leaf, option, required, type ProgramContext } from './declare-leaf';

type FlagsOf<K extends 'validate' | 'sync' | 'status' | 'remove'> = Parameters<(typeof actions)[K]>[1];
type LookFlagsOf<K extends 'diff' | 'render'> = Parameters<(typeof looks)[K]>[1];

const FILE = (): Option => required('-f, --file <path>', 'the template; - reads standard input');
export const WAIT = (): Option[] => [
  option('--wait', 'follow the operation to its end'),
  option('--timeout <duration>', 'how long to wait', '15m'),
];
const TERMS = (): Option[] => [
  option('--allow-downgrade', 'accept an older Talos; own machines only'),
  option('--allow-unprotected', 'upgrade a control plane of one machine without a verified backup'),
];
/** Of a change that can be looked at before it is made. */
export const CHANGE = (): Option[] => [
  option('--dry-run', 'show what would change, and change nothing'),
  option('--preview-token <token>', 'carry out what this preview showed, or nothing'),
  option('--yes', 'do not ask before machines are wiped'),
  ...WAIT(),
];
export const CONFIRM = (): Option[] => [
  option('--confirm <name>', 'the name of the cluster, instead of the question'),
  option('--yes', 'do not ask'),
];

export function declareTemplateCommands(program: Command, { terminal }: ProgramContext): void {
  const load = (): typeof actions => require('../commands/templates/template-actions') as typeof actions;
  const loadLooks = (): typeof looks => require('../commands/templates/template-views') as typeof looks;
  const template = group(program, 'template', 'Cluster templates: validate, diff, sync, export, delete');
  leaf(template, {
    usage: 'validate',
    about: 'Check a template as a sync would, and change nothing',
    examples: ['quorate template validate -f templates/managed-xs.yaml'],
    options: [FILE()],
    run: (_, flags: FlagsOf<'validate'>) => load().validate(terminal, flags),
  });
  leaf(template, {
    usage: 'render',
    about: 'Show what a template becomes: sets, machines, patches with their weights; secrets are redacted',
    examples: ['quorate template render -f cluster.yaml'],
    options: [FILE()],
    run: (_, flags: LookFlagsOf<'render'>) => loadLooks().render(terminal, flags),
  });
  leaf(template, {
    usage: 'diff',
    about: 'Show what a sync would change, what it costs, and in which order',
    examples: ['quorate template diff -f cluster.yaml', 'quorate template diff -f cluster.yaml --exit-code'],
    options: [FILE(), option('--exit-code', 'end with 20 when there is a difference'), ...TERMS()],
    run: (_, flags: LookFlagsOf<'diff'>) => loadLooks().diff(terminal, flags),
  });
  leaf(template, {
    usage: 'export <cluster>',
    about: 'Write the template that a living cluster is made of; patches may hold secrets',
    examples: ['quorate template export shop > shop.yaml', 'quorate template export shop --dir shop'],
    options: [
      option('--dir <folder>', 'write the template, and the files that it names, into this folder'),
      option('--overwrite', 'replace files that are there'),
      option('--generation <number>', 'as it was before: template history lists them'),
    ],
    run: ([name = ''], flags: Parameters<typeof looks.exportTemplate>[2]) =>
      loadLooks().exportTemplate(terminal, name, flags),
  });
  leaf(template, {
    usage: 'history <cluster>',
    about: 'List what a cluster was made of before, newest first; export writes one of them',
    examples: [
      'quorate template history shop',
      'quorate template export shop --generation 3 > before.yaml && quorate template sync -f before.yaml',
    ],
    run: ([name = ''], flags: SessionFlags) => loadLooks().history(terminal, name, flags),
  });
  leaf(template, {
    usage: 'sync',
    about: 'Make the cluster what the template says',
    examples: [
      'quorate template sync -f templates/managed-xs.yaml --wait',
      'quorate template sync -f cluster.yaml --dry-run',
    ],
    options: [FILE(), ...CHANGE(), ...TERMS()],
    run: (_, flags: FlagsOf<'sync'>) => load().sync(terminal, flags),
  });
  leaf(template, {
    usage: 'status',
    about: 'Say whether the cluster is what the template says, and how it is',
    examples: ['quorate template status -f cluster.yaml', 'quorate template status -f cluster.yaml --wait'],
    options: [FILE(), ...WAIT()],
    run: (_, flags: FlagsOf<'status'>) => load().status(terminal, flags),
  });
  leaf(template, {
    usage: 'delete',
    about: 'Delete the cluster that the template describes',
    examples: ['quorate template delete -f cluster.yaml --confirm shop --wait'],
    options: [FILE(), ...CONFIRM(), ...WAIT()],
    run: (_, flags: FlagsOf<'remove'>) => load().remove(terminal, flags),
  });
}
