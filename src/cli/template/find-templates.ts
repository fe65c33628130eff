/** Turns the values of `-f` into templates. A directory stands for the templates in it and below it. */
import { readdirSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import { CliError, usageError } from '../cli-error';
import type { Terminal } from '../terminal/terminal';
import { readTemplateFile, readText, type TemplateBody } from './read-template';
import { clusterNameOf, mayBeTemplate } from './referenced-files';
import { rootAround, TemplateFolder } from './template-folder';

export interface FoundTemplate {
  readonly file: string;
  /** Undefined if the file does not say. */
  readonly cluster: string | undefined;
  /** The template, or why it cannot be read. */
  readonly body: TemplateBody | CliError;
}

interface Candidate extends FoundTemplate {
  readonly realPath: string;
  /** The real paths of the files that it includes. */
  readonly included: readonly string[];
}

function isFolder(where: string): boolean {
  try {
    return statSync(where).isDirectory();
  } catch {
    return false; // reading it as a file reports why
  }
}

function isDirectory({ cwd }: Terminal, file: string): boolean {
  // An unset variable in a script must not stand for every template below the working directory.
  if (file === '') {
    throw usageError('the value of -f is empty', 'name a template or a directory');
  }
  return file !== '-' && isFolder(path.resolve(cwd, file));
}

/** The one file that the values name; undefined if they name several, or a directory. */
export function onlyFile(terminal: Terminal, [first, ...more]: readonly string[]): string | undefined {
  return first === undefined || more.length > 0 || isDirectory(terminal, first) ? undefined : first;
}

/** Throws if a directory has no template, or two files define one cluster. */
export async function findTemplates(terminal: Terminal, values: readonly string[]): Promise<FoundTemplate[]> {
  const found = new Map<string, Candidate>();
  for (const value of new Set(values)) {
    const candidates = isDirectory(terminal, value)
      ? await readDirectory(terminal, value)
      : [await readCandidate(terminal, value)];
    candidates.filter(({ realPath }) => !found.has(realPath)).forEach((one) => found.set(one.realPath, one));
  }
  const templates = [...found.values()];
  refuseTwice(templates);
  return templates;
}

async function readCandidate(terminal: Terminal, file: string, root?: string): Promise<Candidate> {
  const realPath = path.resolve(terminal.cwd, file);
  try {
    const { body, included } = await readTemplateFile(terminal, file, root);
    const cluster = clusterNameOf(body.template);
    return { file, cluster, body, included, realPath: file === '-' ? file : realpathSync(realPath) };
  } catch (error) {
    if (!(error instanceof CliError)) {
      throw error;
    }
    return { file, cluster: undefined, body: error, included: [], realPath };
  }
}

async function readDirectory(terminal: Terminal, directory: string): Promise<Candidate[]> {
  const cwd = realpathSync(terminal.cwd);
  const where = realpathSync(path.resolve(cwd, directory));
  const root = rootAround(where, cwd);
  const folder = new TemplateFolder(where, cwd, root);
  const candidates: Candidate[] = [];
  const others = new Map<string, string>();
  for (const name of listYamlFiles(where, directory)) {
    const file = path.join(directory, name);
    if (isDirectory(terminal, file)) {
      terminal.err(`Skipped ${file}: it is a link to a directory; name it with another -f\n`);
      continue;
    }
    const realPath = folder.resolve(name);
    if (realPath === undefined) {
      throw usageError(
        `${file} is a link that leads to no file in the project`,
        'remove it, or copy the file',
      );
    }
    if (isOtherYaml(realPath, file)) {
      others.set(realPath, file);
    } else {
      candidates.push(await readCandidate(terminal, file, root));
    }
  }
  const included = new Set(candidates.flatMap((one) => one.included.filter((file) => file !== one.realPath)));
  [...others]
    .filter(([realPath]) => !included.has(realPath))
    .forEach(([, file]) => terminal.err(`Skipped ${file}: it is no template, and no template includes it\n`));
  const templates = candidates.filter(
    ({ realPath, cluster }) => cluster !== undefined || !included.has(realPath),
  );
  if (templates.length === 0) {
    throw usageError(
      `${directory} has no template`,
      'a template is a .yaml or .yml file with "kind: Cluster"',
    );
  }
  return templates;
}

/** A file that cannot be read may be a template, so its error is reported. */
function isOtherYaml(realPath: string, file: string): boolean {
  try {
    return !mayBeTemplate(readText(realPath, file));
  } catch {
    return false;
  }
}

/** In the order of their names. Hidden entries and `node_modules` are left out. A link to a directory is listed itself. */
function listYamlFiles(folder: string, shownAs: string): string[] {
  let entries;
  try {
    entries = readdirSync(folder, { withFileTypes: true });
  } catch (error) {
    throw new CliError(`${shownAs} cannot be read`, { why: [String((error as NodeJS.ErrnoException).code)] });
  }
  return entries
    .filter(({ name }) => !name.startsWith('.') && name !== 'node_modules')
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const { name } = entry;
      if (entry.isDirectory()) {
        const below = listYamlFiles(path.join(folder, name), path.join(shownAs, name));
        return below.map((file) => path.join(name, file));
      }
      const isLinkedDirectory = entry.isSymbolicLink() && isFolder(path.join(folder, name));
      return isLinkedDirectory || /\.ya?ml$/i.test(name) ? [name] : [];
    });
}

function refuseTwice(templates: readonly FoundTemplate[]): void {
  const files = new Map<string, string[]>();
  for (const { cluster, file } of templates) {
    if (cluster !== undefined) {
      files.set(cluster, [...(files.get(cluster) ?? []), file]);
    }
  }
  const why = [...files].flatMap(([cluster, all]) =>
    all.length > 1 ? [`${cluster}: ${all.join(', ')}`] : [],
  );
  if (why.length > 0) {
    throw new CliError('several files define the same cluster; nothing was sent', {
      why,
      next: 'keep one file for each cluster',
    });
  }
}
