import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { nameFullDisk } from '../../full-disk';
import type { SyncPreview, Violation, ClusterRevision } from '../../api/api-types';
import { violationLine } from '../../api/read-problem';
import { CliError, usageError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { isTable, printList, printText, type ListShape } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import { readTemplate, type TemplateBody } from '../../template/read-template';
import type { Terminal } from '../../terminal/terminal';
import { previewText } from './preview-text';
import { forEachTemplate, StepExit, type FilesFlags } from './template-batch';
import type { Session } from '../session';
import { printable } from '../../output/plain-text';
import { requoteYaml, yamlOf } from '../../output/yaml-text';

export interface FileFlags {
  readonly file: string;
}

/** Flags by which the user explicitly accepts a risk. */
export interface TermFlags {
  readonly allowUnprotected?: boolean;
}

export const termsQuery = ({ allowUnprotected }: TermFlags): Record<string, string> =>
  allowUnprotected === true ? { allowUnprotected: 'true' } : {};

/** Builds the text for every format, so that a preview without `effects` fails, and no script reads it as harmless. */
export function printSyncPreview(session: Session, preview: SyncPreview): Promise<void> {
  const text = previewText(preview, session.terminal);
  warn(session.terminal, preview.warnings);
  return printText(session, preview, `cluster/${preview.cluster}`, () => text);
}

export function warn(terminal: Terminal, warnings: readonly Violation[]): void {
  warnings.forEach((warning) => terminal.err(`Warning: ${violationLine(warning)}\n`));
}

/** A word for what a previewed sync would do. */
export const resultOf = ({ action }: SyncPreview): string => (action === 'none' ? 'unchanged' : action);

type DiffFlags = FilesFlags & TermFlags & { readonly exitCode?: boolean };

export const diff = (session: Session, flags: DiffFlags): Promise<void> =>
  forEachTemplate(session, flags, (own, body) => diffOne(own, body, flags));

async function diffOne(session: Session, body: TemplateBody, flags: DiffFlags): Promise<string> {
  const preview = await session.api.post('templates:preview', {
    body,
    query: termsQuery(flags),
    writer: 'file',
  });
  await printSyncPreview(session, preview);
  if (preview.action === 'refused') {
    throw new CliError('a sync would be refused', {
      why: preview.violations.map(violationLine),
      next: 'fix the errors above',
    });
  }
  if (flags.exitCode === true && preview.action !== 'none') {
    throw new StepExit(EXIT.different, resultOf(preview));
  }
  return resultOf(preview);
}

export async function render(session: Session, flags: FileFlags): Promise<void> {
  const body = await readTemplate(session.terminal, flags.file);
  const rendered = await session.api.post('templates:render', { body });
  warn(session.terminal, rendered.warnings);
  const documents = await Promise.all(
    rendered.resources.map((resource) => yamlOf(resource, { lineWidth: 0 })),
  );
  await printText(session, rendered, `cluster/${rendered.cluster}`, () => documents.join('---\n'));
}

export async function exportTemplate(
  session: Session,
  name: string,
  flags: {
    readonly dir?: string;
    readonly overwrite?: boolean;
    readonly generation?: string;
  },
): Promise<void> {
  const { generation } = flags;
  const exported = await session.api.get('clusters/{cluster}/template', {
    cluster: name,
    query: { generation },
  });
  if (flags.dir !== undefined) {
    writeFiles(
      session.terminal,
      { [`${name}.yaml`]: exported.template, ...exported.files },
      { dir: flags.dir, overwrite: flags.overwrite === true },
    );
    return;
  }
  if (isTable(session.format) && Object.keys(exported.files).length > 0) {
    throw usageError(
      `the patches of ${name} are too long for one file`,
      `quorate template export ${name}${generation === undefined ? '' : ` --generation ${generation}`} --dir ${name}`,
    );
  }
  // Double-quote template strings that have control characters: YAML reads escapes only inside double quotes.
  const template =
    printable(exported.template) === exported.template
      ? exported.template
      : await requoteYaml(exported.template);
  await printText(session, exported, `cluster/${name}`, () => template);
}

const revisionShape = (now: number): ListShape<ClusterRevision> => ({
  noun: 'revision',
  name: ({ generation }) => String(generation),
  none: 'No earlier revisions.',
  columns: [
    { title: 'GENERATION', cell: ({ generation }) => String(generation) },
    { title: 'REPLACED', cell: ({ until }) => relativeAge(until, now) },
    { title: 'REPLACED BY', cell: ({ changedBy }) => changedBy },
  ],
});

export async function history(session: Session, name: string): Promise<void> {
  const { items } = await session.api.get('clusters/{cluster}/revisions', { cluster: name });
  await printList(session, items, revisionShape(session.now));
}

export function writeFiles(
  terminal: Terminal,
  files: Readonly<Record<string, string>>,
  { dir, overwrite }: { readonly dir: string; readonly overwrite: boolean },
): void {
  const root = path.resolve(terminal.cwd, dir);
  const targets = Object.entries(files).map(([file, text]) => ({ file: path.resolve(root, file), text }));
  // Refuse exported file names that leave the output directory: the server is not trusted to choose paths.
  if (targets.some(({ file }) => !file.startsWith(root + path.sep))) {
    throw new CliError('the server returned a path outside the directory; nothing was written');
  }
  const taken = targets.filter(({ file }) => !overwrite && existsSync(file));
  if (taken.length > 0) {
    throw new CliError('files already exist; nothing was written', {
      exitCode: EXIT.conflict,
      why: taken.map(({ file }) => path.relative(terminal.cwd, file)),
      next: 'choose another --dir, or add --overwrite',
    });
  }
  try {
    for (const { file, text } of targets) {
      mkdirSync(path.dirname(file), { recursive: true });
      // Only the owner may read the exported files, because patches may hold secrets.
      writeFileSync(file, text, { mode: 0o600 });
    }
  } catch (error) {
    throw nameFullDisk(error, root);
  }
  terminal.err(`Wrote ${targets.map(({ file }) => path.relative(terminal.cwd, file)).join(', ')}\n`);
}
