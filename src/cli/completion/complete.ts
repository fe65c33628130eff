/** Completes the last word: commands, flags, and names from the server or the configuration. */
import type { Command, Option } from 'commander';
import { plain } from '../output/plain-text';
import { FORMATS } from '../output/print-result';
import type { Terminal } from '../terminal/terminal';
import { namesOf, type Candidate } from './names';

/** Printed instead of candidates, to make the shell complete file names. */
export const FILES = ':files';

type Completion = readonly Candidate[] | typeof FILES;

/** The words typed before the one being completed. */
interface Typed {
  readonly command: Command;
  readonly args: readonly string[];
  readonly flags: Readonly<Record<string, string>>;
  /** The flag whose value comes next. */
  readonly open: Option | undefined;
}

const find = (command: Command, flag: string): Option | undefined =>
  command.options.find(({ long, short }) => flag === long || flag === short);

function read(typed: Typed, word: string): Typed {
  const { command, args, flags, open } = typed;
  if (word === '=') {
    return typed; // bash splits `--tenant=acme` into three words
  }
  if (open !== undefined) {
    return { ...typed, flags: { ...flags, [open.attributeName()]: word }, open: undefined };
  }
  if (word.startsWith('-')) {
    const option = find(command, word);
    return { ...typed, open: option?.required === true ? option : undefined };
  }
  const child = command.commands.find((one) => one.name() === word || one.aliases().includes(word));
  return child === undefined ? { ...typed, args: [...args, word] } : { ...typed, command: child };
}

/** The kind of object to complete: a cluster for `cluster get <name>`, but none for `token create <name>`. */
function nounOf({ command, args }: Typed): string {
  const all = command.registeredArguments;
  const wanted = all[args.length]?.name() ?? '';
  return ['name', 'id'].includes(wanted) && command.name() !== 'create'
    ? (command.parent?.name() ?? '')
    : wanted;
}

async function valuesOf(terminal: Terminal, typed: Typed, option: Option): Promise<Completion> {
  if (/<(paths?|folder|export)>/.test(option.flags)) {
    return FILES;
  }
  if (/<(count|limits)>/.test(option.flags)) {
    return [];
  }
  return option.long === '--output'
    ? FORMATS.map((word) => ({ word, about: '' }))
    : namesOf(terminal, option.long?.slice(2) ?? '', typed);
}

async function candidates(terminal: Terminal, typed: Typed, last: string): Promise<Completion> {
  const { command, open, args } = typed;
  if (open !== undefined) {
    return valuesOf(terminal, typed, open);
  }
  const help = command.createHelp();
  if (last.startsWith('-')) {
    const options = help.visibleOptions(command);
    return options.map(({ long, short, description }) => ({ word: long ?? short ?? '', about: description }));
  }
  const choices = command.registeredArguments[args.length]?.argChoices;
  return choices === undefined
    ? [
        ...help.visibleCommands(command).map((one) => ({ word: one.name(), about: one.description() })),
        ...(await namesOf(terminal, nounOf(typed), typed)),
      ]
    : choices.map((word) => ({ word, about: '' }));
}

/**
 * Returns one candidate per line, with a tab before its description. `words` follow `quorate`; the last one is being typed
 * and may be empty.
 */
export async function completionLines(
  terminal: Terminal,
  program: Command,
  words: readonly string[],
): Promise<string> {
  const last = words.at(-1) ?? '';
  const start: Typed = { command: program, args: [], flags: {}, open: undefined };
  const found = await candidates(terminal, words.slice(0, -1).reduce(read, start), last);
  return found === FILES
    ? `${FILES}\n`
    : found
        .filter(({ word }) => word.startsWith(last))
        .map(({ word, about }) => `${word}\t${plain(about)}\n`)
        .join('');
}
