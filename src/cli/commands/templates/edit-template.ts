/** Changes a setting: exports the cluster's template, edits it, shows the preview and syncs exactly that. */
import { parseAllDocuments, type Document } from 'yaml';
import { type Session, durationFlag } from '../session';
import type { ChangeFlags } from './run-change';
import { ApiError } from '../../api/read-problem';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { warn, PREVIEW } from './template-views';
import { printOne } from '../../output/print-result';
import { previewText } from './preview-text';
import { shouldAsk, confirmYes } from '../../terminal/confirm';
import { finishUnchanged, finishOperation } from '../operations/finish-operation';
import type { Violation } from '../../api/api-types';

/** A field of a document and its new value. Null removes the field, and undefined keeps it. */
export type Edit = readonly [path: readonly string[], value: unknown];

export async function editTemplate(
  session: Session,
  cluster: string,
  edits: (document: Document) => readonly Edit[],
  flags: ChangeFlags,
  pool?: string,
): Promise<void> {
  const { terminal, api } = session;
  durationFlag('--timeout', flags.timeout);
  const before = await api.get('clusters/{cluster}', { cluster });
  const { template, files } = await api.get('clusters/{cluster}/template', { cluster });
  const input = { cluster, body: { template: edited(template, edits, pool), files } };
  const preview = await api.dryRun('templates:sync', input).catch((error: unknown) => {
    throw error instanceof ApiError && error.problem.errors
      ? new ApiError(error.status, { ...error.problem, errors: error.problem.errors.map(withoutPlace) })
      : error;
  });
  // The preview token covers only what follows the preview. Syncing the export would undo a change made before it.
  const after = await api.get('clusters/{cluster}', { cluster });
  if (after.id !== before.id || after.generation !== before.generation) {
    throw new CliError(`${cluster} was changed by another request; this command changed nothing`, {
      exitCode: EXIT.conflict,
      next: 'run the command again',
    });
  }
  warn(terminal, preview.warnings.map(withoutPlace));
  if (flags.dryRun === true) {
    return printOne(session, preview, PREVIEW, () => previewText(preview, terminal));
  }
  if (preview.action !== 'none') {
    terminal.err(previewText(preview, terminal, 'applied'));
    if (shouldAsk(terminal, flags)) {
      await confirmYes(terminal);
    }
  }
  const query = { previewToken: preview.token ?? undefined };
  const { warnings: _shown, ...operation } = await api.post('templates:sync', { ...input, query });
  return (operation.unchanged ? finishUnchanged : finishOperation)(session, operation, flags);
}

/** The user has no file, so a line number would not help. */
const withoutPlace = ({ file: _file, line: _line, column: _column, ...rest }: Violation): Violation => rest;

/** Edits the Cluster document, or the Workers document of `pool`. The other documents keep their text. */
function edited(
  template: string,
  edits: (document: Document) => readonly Edit[],
  pool: string | undefined,
): string {
  const documents: Document.Parsed[] = parseAllDocuments(template, { compat: 'yaml-1.1' });
  const document = documents.find((one) =>
    pool === undefined
      ? one.get('kind') === 'Cluster'
      : one.get('kind') === 'Workers' && one.get('name') === pool,
  );
  if (document === undefined) {
    throw pool === undefined
      ? new CliError("the server's template has no Cluster document")
      : new CliError(`the cluster has no worker pool ${JSON.stringify(pool)}`, {
          exitCode: EXIT.notFound,
          next: 'list the pools: quorate cluster pool list CLUSTER',
        });
  }
  for (const [path, value] of edits(document)) {
    if (value === null && document.hasIn(path)) {
      document.deleteIn(path);
    } else if (value !== null && value !== undefined) {
      document.setIn(path, document.createNode(value));
    }
  }
  const start = documents[documents.indexOf(document) - 1]?.range[2] ?? 0;
  return `${template.slice(0, start)}${document.toString({ lineWidth: 0 })}${template.slice(document.range[2])}`;
}
