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

/** Without a repository, the templates of a directory may include files in it, and within the working directory, beside it. */
export function rootAround(directory: string, cwd: string): string | undefined {
  const parent = path.dirname(directory);
  if (isProject(cwd) && contains(cwd, parent)) {
    return parent;
  }
  return isProject(directory) ? directory : undefined;
}

export class TemplateFolder {
  /** How many folders a `file:` path may go up from the template. */
  readonly depth: number;
  /** The folder that no path may leave. Without one, no path may leave its base. */
  private readonly root: string | undefined;
  private readonly bases: readonly string[];

  /** All paths must have their symlinks resolved. `root` takes the place of a missing repository. */
  constructor(
    private readonly folder: string,
    private readonly cwd: string,
    root?: string,
  ) {
    const repository = repositoryOf(folder);
    this.root = repository ?? root;
    this.depth = stepsTo(this.root ?? folder, folder).length;
    const startsAtCwd = isProject(cwd) && contains(cwd, folder) && contains(repository ?? cwd, cwd);
    this.bases = [folder, repository ?? folder, startsAtCwd ? cwd : folder];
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

  /** The real path of one of the folder's own files; undefined for a link that leads outside. */
  resolve(name: string): string | undefined {
    return this.findFrom(this.folder, name);
  }

  private findFrom(base: string, name: string): string | undefined {
    const root = this.root !== undefined && contains(this.root, base) ? this.root : base;
    const file = realPath(path.join(base, name));
    const isInside =
      file !== undefined &&
      contains(root, file) &&
      !stepsTo(root, file).some((step) => step.toLowerCase() === '.git');
    return isInside && statSync(file).isFile() ? file : undefined;
  }
}
