/** The manual's table of credentials. A test takes its command from there, so it follows what a reader would. */
import { readFileSync } from 'node:fs';
import path from 'node:path';

const PAGE = path.resolve(__dirname, '../../docs/how-to/leaks.md');
const NO_COMMAND = 'No command.';

export interface CredentialRow {
  readonly credential: string;
  /** The first code in the column "What ends it". Undefined if that has none, or says that there is no command. */
  readonly command: string | undefined;
  /** What limits the harm, if the row says that there is no command. */
  readonly limit: string | undefined;
  /** The absolute paths of the linked tests. */
  readonly tests: readonly string[];
}

function rowOf([credential = '', , , end = '', tests = '']: readonly string[]): CredentialRow {
  const hasCommand = !end.startsWith(NO_COMMAND);
  return {
    credential,
    command: hasCommand ? /`([^`]+)`/.exec(end)?.[1] : undefined,
    limit: hasCommand ? undefined : end.slice(NO_COMMAND.length).trim(),
    tests: [...tests.matchAll(/\]\(([^)]+)\)/g)].map(([, link = '']) => path.join(path.dirname(PAGE), link)),
  };
}

/** The rows below the table's header, without the bold ones that name a group. */
export const CREDENTIALS: readonly CredentialRow[] = readFileSync(PAGE, 'utf8')
  .split('\n')
  .filter((line) => line.startsWith('|') && !line.startsWith('| **'))
  .slice(2)
  .map((line) =>
    rowOf(
      line
        .split('|')
        .slice(1)
        .map((cell) => cell.trim()),
    ),
  );

function commandOf(name: string): string {
  const command = CREDENTIALS.find(({ credential }) => credential === name)?.command;
  if (command === undefined) {
    throw new Error(`the manual has no command that ends the credential "${name}"`);
  }
  return command;
}

/**
 * The command that ends a credential. For several that one command ends, it has the flags of them all.
 * @param values what to put in place of the command's words, such as `NAME`.
 */
export function recipe(
  credentials: string | readonly string[],
  values: Readonly<Record<string, string>> = {},
): string {
  const words = [credentials].flat().flatMap((name) => commandOf(name).split(' '));
  return [...new Set(words)].map((word) => values[word] ?? word).join(' ');
}
