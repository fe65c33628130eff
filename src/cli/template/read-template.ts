/** Reads a template and the files that it references, because the server opens no files. */
import { readFileSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import { CliError, usageError } from '../cli-error';
import type { Terminal } from '../terminal/terminal';
import { MIB } from '../units';
import { referencedFiles } from './referenced-files';
import { decodeText } from './decode-text';
import { TemplateFolder } from './template-folder';

export interface TemplateBody {
  readonly template: string;
  readonly fileName: string;
  readonly files: Readonly<Record<string, string>>;
  readonly depth?: number;
}

/** The server's size limits, checked here because the server drops a larger body without an explanation. */
const MAX_FILE_BYTES = 16 * MIB;
const MAX_TOTAL_BYTES = 32 * MIB;

function checkSize(what: string, bytes: number, limit: number): void {
  if (bytes > limit) {
    throw usageError(
      `${what} ${Math.ceil((bytes / MIB) * 10) / 10} MiB; the limit is ${limit / MIB} MiB`,
      'split large files, or install large manifests with another tool',
    );
  }
}

export function readText(where: string, file: string): string {
  try {
    checkSize(`${file} is`, statSync(where).size, MAX_FILE_BYTES);
    return decodeText(readFileSync(where), file);
  } catch (error) {
    if (error instanceof CliError) {
      throw error;
    }
    const { code = String(error) } = error as NodeJS.ErrnoException;
    const why = code === 'ENOENT' ? 'file not found' : code === 'EISDIR' ? 'it is a directory' : code;
    throw new CliError(`${file} cannot be read`, {
      why: [why],
      next: 'specify a template with -f FILE, or -f - for standard input',
    });
  }
}

async function readStdin(terminal: Terminal): Promise<string> {
  const bytes = await terminal.readStdin(MAX_FILE_BYTES);
  checkSize('standard input is at least', bytes.length, MAX_FILE_BYTES);
  return decodeText(bytes, '<stdin>');
}

export const readTemplate = async (terminal: Terminal, file: string): Promise<TemplateBody> =>
  (await readTemplateFile(terminal, file)).body;

/** Also returns the real paths of the included files. `root` is as in TemplateFolder. */
export async function readTemplateFile(
  terminal: Terminal,
  file: string,
  root?: string,
): Promise<{ readonly body: TemplateBody; readonly included: readonly string[] }> {
  const fromStdin = file === '-';
  const where = path.resolve(terminal.cwd, file);
  const template = fromStdin ? await readStdin(terminal) : readText(where, file);
  if (template.trim() === '') {
    throw usageError(`${fromStdin ? 'standard input' : file} is empty`, 'see templates/ for examples');
  }
  const folder = new TemplateFolder(realpathSync(path.dirname(where)), realpathSync(terminal.cwd), root);
  const names = referencedFiles(template, folder.depth);
  const paths = names.flatMap((name) => {
    const found = folder.find(name);
    return found === undefined ? [] : [{ name, found }];
  });
  const files = paths.map(({ name, found }) => [name, readText(found, name)] as const);
  const fileName = fromStdin ? '<stdin>' : file;
  const bytes = files.reduce((sum, [, text]) => sum + Buffer.byteLength(text), Buffer.byteLength(template));
  checkSize(`${fileName} and its referenced files are`, bytes, MAX_TOTAL_BYTES);
  const goesUp = names.some((name) => name.startsWith('../'));
  const body = {
    template,
    fileName,
    files: Object.fromEntries(files),
    ...(goesUp && { depth: folder.depth }),
  };
  return { body, included: paths.map(({ found }) => found) };
}
