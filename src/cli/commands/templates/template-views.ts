import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ExportedTemplate, RenderedTemplate, SyncPreview, Violation } from '../../api/api-types';
import { violationLine } from '../../api/read-problem';
import { CliExit, CliError, usageError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { isTable, printList, printOne, type ListShape, type Shape } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import { readTemplate } from '../../template/read-template';
import type { Terminal } from '../../terminal/terminal';
import { clusterPath } from '../clusters/cluster-path';
import { previewText } from './preview-text';
import { openSession, type SessionFlags } from '../session';
import { printable } from '../../output/plain-text';
import { requoteYaml, yamlOf } from '../../output/yaml-text';

export interface FileFlags extends SessionFlags {
  readonly file: string;
}

/** Flags by which the user explicitly accepts a risk. */
export interface TermFlags {
  readonly allowDowngrade?: boolean;
  readonly allowUnprotected?: boolean;
}

export const termsQuery = ({ allowDowngrade, allowUnprotected }: TermFlags): Record<string, string> => ({
  ...(allowDowngrade === true && { allowDowngrade: 'true' }),
  ...(allowUnprotected === true && { allowUnprotected: 'true' }),
});

export const PREVIEW: Shape<SyncPreview> = { noun: 'cluster', name: (p) => p.cluster, columns: [] };
const RENDERED: Shape<RenderedTemplate> = { noun: 'cluster', name: (r) => r.cluster, columns: [] };

export function warn(terminal: Terminal, warnings: readonly Violation[]): void {
  warnings.forEach((warning) => terminal.err(`Warning: ${violationLine(warning)}\n`));
}

export async function diff(
  terminal: Terminal,
  flags: FileFlags & TermFlags & { readonly exitCode?: boolean },
): Promise<void> {
  const session = await openSession(terminal, flags);
  const body = await readTemplate(terminal, flags.file);
  const route = session.api.inTenant('templates:preview');
  const preview = await session.api.post<SyncPreview>(route, body, { query: termsQuery(flags) });
  warn(terminal, preview.warnings);
  await printOne(terminal, session.format, preview, PREVIEW, (p) => previewText(p, terminal));
  if (preview.action === 'refused') {
    throw new CliError('a sync would be refused', {
      why: preview.violations.map(violationLine),
      next: 'fix the errors above',
    });
  }
  if (flags.exitCode === true && preview.action !== 'none') {
    throw new CliExit(EXIT.different);
  }
}

export async function render(terminal: Terminal, flags: FileFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const body = await readTemplate(terminal, flags.file);
  const rendered = await session.api.post<RenderedTemplate>(session.api.inTenant('templates:render'), body);
  warn(terminal, rendered.warnings);
  const documents = await Promise.all(
    rendered.resources.map((resource) => yamlOf(resource, { lineWidth: 0 })),
  );
  await printOne(terminal, session.format, rendered, RENDERED, () => documents.join('---\n'));
}

export async function exportTemplate(
  terminal: Terminal,
  name: string,
  flags: SessionFlags & {
    readonly dir?: string;
    readonly overwrite?: boolean;
    readonly generation?: string;
  },
): Promise<void> {
  const session = await openSession(terminal, flags);
  const { generation } = flags;
  const route = clusterPath(session, name, '/template');
  const exported = await session.api.get<ExportedTemplate>(route, { query: { generation } });
  if (flags.dir !== undefined) {
    writeFiles(terminal, name, exported, { dir: flags.dir, overwrite: flags.overwrite === true });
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
  const shape: Shape<ExportedTemplate> = { noun: 'cluster', name: () => name, columns: [] };
  await printOne(terminal, session.format, exported, shape, () => template);
}

interface Revision {
  readonly generation: number;
  readonly until: string;
  readonly changedBy: string;
}

const revisionShape = (now: number): ListShape<Revision> => ({
  noun: 'revision',
  name: ({ generation }) => String(generation),
  none: 'No earlier revisions.',
  columns: [
    { title: 'GENERATION', cell: ({ generation }) => String(generation) },
    { title: 'CHANGED', cell: ({ until }) => relativeAge(until, now) },
    { title: 'BY', cell: ({ changedBy }) => changedBy },
  ],
});

export async function history(terminal: Terminal, name: string, flags: SessionFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const { items } = await session.api.get<{ items: Revision[] }>(clusterPath(session, name, '/revisions'));
  await printList(terminal, session.format, items, revisionShape(session.now));
}

function writeFiles(
  terminal: Terminal,
  name: string,
  { template, files }: ExportedTemplate,
  { dir, overwrite }: { readonly dir: string; readonly overwrite: boolean },
): void {
  const root = path.resolve(terminal.cwd, dir);
  const all = Object.entries({ [`${name}.yaml`]: template, ...files });
  const targets = all.map(([file, text]) => ({ file: path.resolve(root, file), text }));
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
  for (const { file, text } of targets) {
    mkdirSync(path.dirname(file), { recursive: true });
    // Only the owner may read the exported files, because patches may hold secrets.
    writeFileSync(file, text, { mode: 0o600 });
  }
  terminal.err(`Wrote ${targets.map(({ file }) => path.relative(terminal.cwd, file)).join(', ')}\n`);
}
