import { CommanderError, type Command } from 'commander';
import { namingVersions } from './api/name-versions';
import { CliExit, CliError, usageError } from './cli-error';
import { EXIT, type ExitCode } from './exit-codes';
import { nameFullDisk } from './full-disk';
import { hintFor, hintForFlag, VERSION_HINT } from './guesses';
import { nameFlags } from './name-flags';
import { buildProgram } from './program/build-program';
import { type ProgramContext, pathOf } from './program/declare-leaf';

/** Prints an error to stderr, as one JSON line for machine-readable formats. */
function report({ terminal }: ProgramContext, error: CliError, command: Command): ExitCode {
  const { output } = command.opts<{ readonly output?: string }>();
  const isForProgram = output === 'json' || output === 'yaml';
  terminal.err(`${isForProgram ? JSON.stringify(error.document()) : error.lines().join('\n')}\n`);
  return error.exitCode;
}

/** Finds the deepest subcommand that the arguments name. */
function commandOf(command: Command, [word, ...rest]: readonly string[]): Command {
  const child = command.commands.find((one) => one.name() === word || one.aliases().includes(word ?? ''));
  return child === undefined ? command : commandOf(child, rest);
}

/** Accepts the plural of each group of commands, as in `clusters list` or `cluster pools list`. */
function inSingular(command: Command, [word, ...rest]: readonly string[]): string[] {
  if (word === undefined) {
    return [];
  }
  const child =
    command.commands.find((one) => one.name() === word || one.aliases().includes(word)) ??
    command.commands.find(
      (one) => one.commands.length > 0 && [`${one.name()}s`, `${one.name()}es`].includes(word),
    );
  return child === undefined || child.commands.length === 0
    ? [word, ...rest]
    : [child.name(), ...inSingular(child, rest)];
}

/** Whether the line is only that flag, or the name of a command and then that flag. */
function asksForVersion(program: Command, args: readonly string[]): boolean {
  const depth = pathOf(commandOf(program, args)).split(' ').length - 1;
  return args.length === depth + 1 && ['--version', '-V'].includes(args[depth] ?? '');
}

/** Until a command is recognized, the parser would answer the version flag and ignore the rest of the line. */
function refuseStrayVersion(program: Command, args: readonly string[]): void {
  const hasFlag = args.some((word) => word === '--version' || word.startsWith('-V'));
  if (hasFlag && commandOf(program, args) === program) {
    throw usageError('--version takes no command or value', VERSION_HINT);
  }
}

/** Suggests `cluster list` for kubectl-style `get clusters`. */
function suggestSwappedCommand(
  program: Command,
  [verb = '', noun = '', ...rest]: readonly string[],
): string | undefined {
  const group = program.commands.find((one) => [noun, noun.replace(/s$/, '')].includes(one.name()));
  const wanted = verb === 'get' && rest.length === 0 ? 'list' : verb === 'describe' ? 'status' : verb;
  const child = group?.commands.find((one) => one.name() === wanted);
  return child && [pathOf(child), ...rest].join(' ');
}

/** Suggests --cluster or --tenant for a name that was given as an argument. */
function asOption({ code }: CommanderError, command: Command): string | undefined {
  const wanted = command.parent?.name() === 'tenant' ? '--tenant' : '--cluster';
  const isKnown = command.options.some(({ long }) => long === wanted);
  const isName = code === 'commander.excessArguments' && command.registeredArguments.length === 0;
  return isName && isKnown ? `${pathOf(command)} ${wanted} ${command.args.join(',')}` : undefined;
}

/**
 * A hint must not turn a preview into the change itself. If its command has no preview, the hint becomes that command's
 * help.
 */
function keepDryRun(program: Command, args: readonly string[], hint: string): string {
  const [first, ...words] = hint.split(' ');
  const isDryRun = (word: string): boolean => /^--dry-run(=|$)/.test(word);
  if (first !== program.name() || !args.some(isDryRun) || words.includes('--help')) {
    return hint;
  }
  const command = commandOf(program, words);
  return command.options.some(({ long }) => long === '--dry-run')
    ? [first, ...words.filter((word) => !isDryRun(word)), '--dry-run'].join(' ')
    : `${pathOf(command)} --help`;
}

/** Handles help requests and usage errors, such as an unknown command. */
function reportUsage(
  context: ProgramContext,
  error: CommanderError,
  { program, args }: { readonly program: Command; readonly args: readonly string[] },
): ExitCode {
  const command = commandOf(program, args);
  if (error.exitCode === 0) {
    return EXIT.ok;
  }
  if (error.code === 'commander.help') {
    return EXIT.usage; // a command group without a subcommand: its help is already on stderr
  }
  const [what = '', ...why] = error.message.replace(/^error: /, '').split('\n');
  const ofFlag = hintForFlag(args, command);
  if (ofFlag !== undefined) {
    return report(context, usageError(`unknown option '${ofFlag.flag}'`, ofFlag.next), command);
  }
  const missing = command.options.find(
    ({ flags }) => error.code === 'commander.missingMandatoryOptionValue' && what.includes(`'${flags}'`),
  );
  if (missing !== undefined) {
    const next = `rerun the command with ${missing.flags}`;
    return report(
      context,
      new CliError(what, { exitCode: EXIT.usage, why: [missing.description], next }),
      command,
    );
  }
  const guess = hintFor(args, error.code === 'commander.unknownCommand');
  if (guess !== undefined) {
    return report(context, usageError(what, keepDryRun(program, args, guess)), command);
  }
  const next =
    suggestSwappedCommand(command, args) ?? asOption(error, command) ?? `${pathOf(command)} --help`;
  const usage = new CliError(what, { exitCode: EXIT.usage, why, next: keepDryRun(program, args, next) });
  return report(context, usage, command);
}

export async function runCli(typed: readonly string[], context: ProgramContext): Promise<ExitCode> {
  const program = buildProgram(context);
  const args = inSingular(program, typed);
  try {
    if (asksForVersion(program, args)) {
      await program.parseAsync(['--version'], { from: 'user' });
    } else {
      refuseStrayVersion(program, args);
      await namingVersions(context.version, () => program.parseAsync(args, { from: 'user' }));
    }
    return EXIT.ok;
  } catch (thrown) {
    const error = nameFullDisk(thrown);
    const command = commandOf(program, args);
    if (error instanceof CommanderError) {
      return reportUsage(context, error, { program, args });
    }
    if (error instanceof CliExit) {
      return error.exitCode;
    }
    if (error instanceof CliError && error.exitCode === EXIT.usage && error.options.next !== undefined) {
      const next = keepDryRun(program, args, error.options.next);
      return report(context, new CliError(error.message, { ...error.options, next }), command);
    }
    if (error instanceof CliError) {
      return report(context, nameFlags(error, command), command);
    }
    const why =
      context.terminal.env['QUORATE_DEBUG'] === undefined
        ? [String(error)]
        : String((error as Error).stack).split('\n');
    const next = 'rerun with QUORATE_DEBUG=1 and report the output';
    return report(context, new CliError('internal CLI error', { why, next }), command);
  }
}
