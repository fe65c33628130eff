/**
 * Declares one command. Its code is loaded on use, for a fast startup, with `require` because `import()` needs a file
 * suffix.
 */
import { Command, Option } from 'commander';
import type { Terminal } from '../terminal/terminal';

export interface ProgramContext {
  readonly terminal: Terminal;
  readonly version: string;
}

type Flags = Record<string, unknown>;

export interface LeafSpec {
  /** The command's name and arguments, such as `get <name>`. */
  readonly usage: string;
  /** An earlier name that keeps working. */
  readonly alias?: string;
  readonly about: string;
  readonly examples: readonly string[];
  readonly options?: readonly Option[];
  /** Omits flags that a local command does not need. */
  readonly local?: 'no-server' | 'no-output';
  readonly run: (args: readonly string[], flags: never) => Promise<void>;
}

export const option = (flags: string, about: string, value?: string): Option => {
  const made = new Option(flags, about);
  return value === undefined ? made : made.default(value);
};

export const required = (flags: string, about: string): Option =>
  new Option(flags, about).makeOptionMandatory();

const OUTPUT = (): Option => option('-o, --output <format>', 'table, wide, json, yaml or name', 'table');
export const WATCH = (): Option => option('-w, --watch', 'watch for changes');
export const SERVER = (): Option[] => [
  option('--endpoint <url>', 'the server (QUORATE_ENDPOINT)').helpGroup('Connection:'),
  option('--tenant <name>', 'the tenant (QUORATE_TENANT)').helpGroup('Connection:'),
  option('--context <name>', 'the saved context to use (QUORATE_CONTEXT)').helpGroup('Connection:'),
];

export const examplesText = (examples: readonly string[]): string =>
  `Examples:\n${examples.map((line) => `  ${line}\n`).join('')}`;

export function leaf(parent: Command, spec: LeafSpec): Command {
  const command = parent.command(spec.usage).description(spec.about);
  command.aliases(spec.alias === undefined ? [] : [spec.alias]);
  spec.options?.forEach((one) => command.addOption(one));
  if (spec.local !== 'no-output') {
    command.addOption(OUTPUT());
  }
  if (spec.local === undefined) {
    SERVER().forEach((one) => command.addOption(one));
  }
  command.addHelpText('before', examplesText(spec.examples));
  // Accept names as `-o name` prints them, such as `cluster/demo-xs`.
  const words = [
    ...[parent.parent?.name() ?? '', parent.name()],
    ...command.registeredArguments.map((argument) => argument.name()),
  ];
  // `quorate fleet upgrade` writes `fleet-upgrade/ID`.
  const nouns = [...words, ...words.slice(1).map((word, at) => `${words[at]}-${word}`)];
  const bareName = (text: string): string => {
    const noun = nouns.find((one) => text.startsWith(`${one}/`));
    return noun === undefined ? text : text.slice(noun.length + 1);
  };
  return command.action((...all: unknown[]) => {
    // commander appends the flags and the command, and collects variadic arguments in a list.
    const given = all.slice(0, -2).flat();
    const args = given
      .filter((one) => one !== undefined)
      .map(String)
      .map(bareName);
    return spec.run(args, command.opts<Flags>() as never);
  });
}

export function group(parent: Command, name: string, about: string): Command {
  return parent.command(name).description(about);
}
