/**
 * Declares one command. Its code is loaded on use, for a fast startup, with `require` because `import()` needs a file
 * suffix.
 */
import { Command, InvalidArgumentError, Option } from 'commander';
import type * as sessions from '../commands/session';
import type { Terminal } from '../terminal/terminal';

export interface ProgramContext {
  readonly terminal: Terminal;
  readonly version: string;
}

/** The arguments that a usage such as `get <name>` declares. */
type Arguments<Usage> = Usage extends `${string}<${infer Name}>${infer Rest}`
  ? [Name extends `${string}...` ? string[] : string, ...Arguments<Rest>]
  : Usage extends `${string}[${infer Name}]`
    ? [Name extends `${string}...` ? string[] : string | undefined]
    : [];

export interface LeafSpec<Usage extends string> {
  /** The command's name and arguments, such as `get <name>`. */
  readonly usage: Usage;
  /** Names that users guess from other tools. They work, but help does not list them. */
  readonly aliases?: readonly string[];
  readonly about: string;
  /** A shorter `about` for the list of commands. */
  readonly summary?: string;
  readonly isHidden?: true;
  readonly examples: readonly string[];
  readonly options?: readonly Option[];
  /** Omits flags that a local command does not need. */
  readonly local?: 'no-server' | 'no-output';
  /** Whether a local installation uses its operator token for this command. */
  readonly asOperator?: true | ((flags: object) => boolean);
  /** Prints no notice about the identity in use. */
  readonly isQuiet?: true;
  /** Loads the action. It gets the session, then the arguments, then the flags. */
  readonly run: () => (session: sessions.Session, ...rest: [...Arguments<Usage>, flags: never]) => unknown;
}

/** The root command. Every command below it runs with its context. */
export class Program extends Command {
  constructor(readonly context: ProgramContext) {
    super();
  }
}

export const contextOf = (command: Command): ProgramContext =>
  command.parent === null ? (command as Program).context : contextOf(command.parent);

export const pathOf = (command: Command): string =>
  command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;

/** The placeholders of flags that take a comma-separated list. */
const LIST = /<(dates|days|labels|limits|names|shares|taints|tenants|types|verdicts|versions)>$/;

/** The placeholders of flags that name one file or folder. */
const PATH = /<(export|file|folder|path)>$/;

/** The placeholder of a flag that names a file or folder each time that it is given. */
const PATHS = /<paths>$/;

function onlyOnePath(value: string, earlier: string | undefined): string {
  if (earlier !== undefined) {
    throw new InvalidArgumentError(`It was already given as ${earlier}. Run the command once for each.`);
  }
  return value;
}

/** A list flag that is repeated adds to its earlier values, but replaces its default. */
function declare(flags: string, about: string): Option {
  const made = new Option(flags, about);
  if (PATH.test(flags)) {
    return made.argParser(onlyOnePath);
  }
  if (PATHS.test(flags)) {
    return made.argParser((value, earlier: string[] | undefined) => [...(earlier ?? []), value]);
  }
  let typed: string | undefined;
  return LIST.test(flags)
    ? made.argParser((value: string) => (typed = typed === undefined ? value : `${typed},${value}`))
    : made;
}

export const option = (flags: string, about: string, value?: string): Option => {
  const made = declare(flags, about);
  return value === undefined ? made : made.default(value);
};

export const required = (flags: string, about: string): Option => declare(flags, about).makeOptionMandatory();

/** Another spelling of a flag, which help does not list. */
export const aliasOf = (original: Option, flags: string): Option =>
  Object.assign(new Option(flags).hideHelp(), { attributeName: () => original.attributeName() });

/** Hundreds of commands share these flags, which keep no values of their own. */
const OUTPUT = option('-o, --output <format>', 'table, wide, json, yaml or name', 'table');
export const SERVER: readonly Option[] = [
  option('--endpoint <url>', 'the server (QUORATE_ENDPOINT)').helpGroup('Connection:'),
  option('--tenant <name>', 'the tenant (QUORATE_TENANT)').helpGroup('Connection:'),
  option('--context <name>', 'the saved context to use (QUORATE_CONTEXT)').helpGroup('Connection:'),
];

export const WATCH = (): Option => option('-w, --watch', 'watch for changes');

export const SELECTOR = (): Option =>
  option('-l, --selector <labels>', 'filter by labels, such as team=shop,stage!=prod');

export const examplesText = (examples: readonly string[]): string =>
  `Examples:\n${examples.map((line) => `  ${line}\n`).join('')}`;

export function leaf<const Usage extends string>(parent: Command, spec: LeafSpec<Usage>): Command {
  const command = parent
    .command(spec.usage, { hidden: spec.isHidden === true })
    .description(spec.about)
    .summary(spec.summary ?? '');
  const { aliases = [], ...current } = spec;
  for (const name of aliases) {
    const usage = spec.usage.replace(/^\S+/, name) as Usage;
    leaf(parent, { ...current, usage, about: `Another name of ${pathOf(command)}`, isHidden: true });
  }
  spec.options?.forEach((one) => command.addOption(one));
  if (spec.local !== 'no-output') {
    command.addOption(OUTPUT);
  }
  if (spec.local === undefined) {
    SERVER.forEach((one) => command.addOption(one));
  }
  command.addHelpText('before', examplesText(spec.examples));
  // Accept names as `-o name` prints them, such as `cluster/demo-xs`.
  const words = [
    parent.parent?.name() ?? '',
    parent.name(),
    ...command.registeredArguments.map((argument) => argument.name()),
  ];
  // `quorate fleet upgrade` writes `fleet-upgrade/ID`.
  const nouns = [...words, ...words.slice(1).map((word, at) => `${words[at]}-${word}`)];
  const bareName = (text: string): string => {
    const noun = nouns.find((one) => text.startsWith(`${one}/`));
    return noun === undefined ? text : text.slice(noun.length + 1);
  };
  return command.action(async () => {
    const flags = command.opts();
    const args = (command.processedArgs as (string | string[] | undefined)[]).map((one) =>
      typeof one === 'string' ? bareName(one) : one?.map(bareName),
    );
    const { openSession } = require('../commands/session') as typeof sessions;
    const asOperator = spec.asOperator === true || spec.asOperator?.(flags) === true;
    const session = openSession(contextOf(command).terminal, {
      ...flags,
      asOperator,
      isQuiet: spec.isQuiet === true,
    });
    await spec.run()(session, ...([...args, flags] as [...Arguments<Usage>, never]));
  });
}

export function group(parent: Command, name: string, about: string): Command {
  return parent.command(name).description(about);
}
