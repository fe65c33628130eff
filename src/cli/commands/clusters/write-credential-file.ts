import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { CliError } from '../../cli-error';
import { writePrivateFile } from '../../config/config-file';
import { EXIT } from '../../exit-codes';
import type { Terminal } from '../../terminal/terminal';
import { realPath } from './kubeconfig-files';

export interface HandedOut {
  readonly text: string;
  readonly expiresAt: string | undefined;
  /** Why it ends earlier than was asked. */
  readonly warning?: string | undefined;
  /** What messages call this kind of credential file, such as `kubeconfig`. */
  readonly kind: string;
  /** Extracts the cluster names from a parsed kubeconfig or talosconfig. */
  readonly namesIn: (document: unknown) => readonly string[];
  /** Returns an example command that uses the written credential file. */
  readonly next: (file: string) => string;
}

export async function writeCredentialFile(
  terminal: Terminal,
  target: string | undefined,
  { text, expiresAt, warning, next, ...config }: HandedOut,
): Promise<void> {
  if (warning !== undefined) {
    terminal.err(`Warning: ${warning}\n`);
  }
  if (target === undefined) {
    terminal.out(text.endsWith('\n') ? text : `${text}\n`);
    return;
  }
  const file = path.resolve(terminal.cwd, target);
  await refuseForeignFile(file, text, config);
  try {
    writePrivateFile(realPath(file), text);
  } catch (error) {
    throw new CliError(`${target} cannot be written`, {
      why: [error instanceof Error ? error.message : String(error)],
    });
  }
  terminal.err(`Wrote ${target}${expiresAt === undefined ? '' : `, valid until ${expiresAt}`}\n`);
  terminal.err(`Next: ${next(target)}\n`);
}

/** Allows overwriting a credential file for the same cluster, but not one that holds other clusters. */
async function refuseForeignFile(
  file: string,
  text: string,
  { kind, namesIn }: Pick<HandedOut, 'kind' | 'namesIn'>,
): Promise<void> {
  if (!existsSync(file)) {
    return;
  }
  const { parse } = await import('yaml');
  const namesOf = (content: string): readonly string[] => {
    try {
      return namesIn(parse(content) ?? {});
    } catch {
      return ['?'];
    }
  };
  const ours = namesOf(text);
  const before = readFileSync(file, 'utf8');
  const others = namesOf(before).filter((name) => !ours.includes(name));
  if (others.length > 0 || (before.trim() !== '' && namesOf(before).length === 0)) {
    throw new CliError(`refusing to overwrite ${file}: it has unrelated content`, {
      exitCode: EXIT.conflict,
      why: others.length > 0 ? [`it contains these clusters: ${others.join(', ')}`] : [`it is not a ${kind}`],
      next: 'choose another --file, or remove this one first',
    });
  }
}
