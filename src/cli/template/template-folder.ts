/**
 * Finds the files that a template names. A path starts at the template, at the root of its Git repository, or at the
 * working directory if the template is below it. A template from someone else must not make the CLI upload other files.
 */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { CliError } from '../cli-error';

const stepsTo = (from: string, to: string): string[] =>
  path
    .relative(from, to)
    .split(path.sep)
    .filter((step) => step !== '');
const contains = (folder: string, file: string): boolean =>
  file === folder || file.startsWith(path.join(folder, path.sep));
/** The home directory and its parents hold credentials, even if they are a repository. */
const isProject = (folder: string): boolean =>
  folder !== path.dirname(folder) && !contains(folder, realPath(homedir()) ?? '');

function realPath(file: string): string | undefined {
  return existsSync(file) ? realpathSync(file) : undefined;
}

function repositoryOf(folder: string): string | undefined {
  if (!isProject(folder)) {
    return undefined;
  }
  return existsSync(path.join(folder, '.git')) ? folder : repositoryOf(path.dirname(folder));
}

export class TemplateFolder {
  /** How many folders a `file:` path may go up from the template. */
  readonly depth: number;
  private readonly repository: string | undefined;
  private readonly bases: readonly string[];

  /** `folder` and `cwd` must have their symlinks resolved. */
  constructor(
    folder: string,
    private readonly cwd: string,
  ) {
    this.repository = repositoryOf(folder);
    this.depth = stepsTo(this.repository ?? folder, folder).length;
    const startsAtCwd = isProject(cwd) && contains(cwd, folder) && contains(this.repository ?? cwd, cwd);
    this.bases = [folder, this.repository ?? folder, startsAtCwd ? cwd : folder];
  }

  /** Returns undefined if the file is not in an allowed folder; the server then reports it with its line. */
  find(name: string): string | undefined {
    const found = [...new Set(this.bases.flatMap((base) => this.findFrom(base, name) ?? []))];
    if (found.length > 1) {
      throw new CliError(`the path ${name} is ambiguous`, {
        why: found.map((file) => `it matches ${path.relative(this.cwd, file)}`),
        next: 'rename one of the files, or write a path that matches only one',
      });
    }
    return found[0];
  }

  private findFrom(base: string, name: string): string | undefined {
    const root = this.repository ?? base;
    const file = realPath(path.join(base, name));
    const isInside =
      file !== undefined &&
      contains(root, file) &&
      !stepsTo(root, file).some((step) => step.toLowerCase() === '.git');
    return isInside && statSync(file).isFile() ? file : undefined;
  }
}
