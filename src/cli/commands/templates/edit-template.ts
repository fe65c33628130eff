/** Changes a setting: exports the cluster's template, edits it, shows the preview and syncs exactly that. */
import { parseAllDocuments, type Document } from 'yaml';
import { type Session, durationFlag } from '../session';
import type { ChangeFlags } from './run-change';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { warn } from './template-views';
import { printText } from '../../output/print-result';
import { previewText } from './preview-text';
import { shouldAsk } from '../../terminal/confirm';
import { askConsent, needsAnswer } from './ask-consent';
import { finishUnchanged, finishOperation } from '../operations/finish-operation';
import type { NamedInput } from '../../../domain/shared/name-inputs';
import { inFlagTerms } from './in-flag-terms';
import { ConcurrentChangeError, repeatIfStale } from './repeat-if-stale';

/** A field of a document, its new value, and the flag or argument that gave it. Null removes the field, and undefined keeps it. */
export type Edit = readonly [path: readonly string[], value: unknown, name: string];

export const editTemplate: typeof editOnce = (session, ...rest) =>
  repeatIfStale(session.terminal, () => editOnce(session, ...rest));

async function editOnce(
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
  const { text, inputs } = edited(template, edits, pool);
  const input = { cluster, body: { template: text, files } };
  const preview = await inFlagTerms(inputs, api.dryRun('templates:sync', input));
  // The preview token covers only what follows the preview. Syncing the export would undo a change made before it.
  const after = await api.get('clusters/{cluster}', { cluster });
  if (after.id !== before.id || after.generation !== before.generation) {
    throw new ConcurrentChangeError(cluster);
  }
  warn(terminal, preview.warnings);
  // The command itself is the consent to the kind that it implies.
  const shown = { ...preview, effects: preview.effects.filter(({ kind }) => kind !== flags.implied) };
  if (flags.dryRun === true) {
    return printText(session, preview, `cluster/${preview.cluster}`, () => previewText(shown, terminal));
  }
  const isChange = preview.action !== 'none';
  if (isChange) {
    terminal.err(previewText(shown, terminal, 'applied'));
  }
  // On a terminal, every setting is confirmed, unless the flags have answered already.
  const isAnswered = preview.effects.length > 0 && !needsAnswer(terminal, preview.effects, flags);
  const isAsked = isChange && shouldAsk(terminal, flags) && !isAnswered;
  const query = {
    accept: await askConsent(terminal, preview.effects, flags, isAsked),
    previewToken: preview.token ?? undefined,
  };
  const { warnings: _shown, ...operation } = await inFlagTerms(
    inputs,
    api.post('templates:sync', { ...input, query }),
  );
  return (operation.unchanged ? finishUnchanged : finishOperation)(session, operation, flags);
}

/** Edits the Cluster document, or the Workers document of `pool`. The other documents keep their text. */
function edited(
  template: string,
  edits: (document: Document) => readonly Edit[],
  pool: string | undefined,
): { readonly text: string; readonly inputs: readonly NamedInput[] } {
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
  const owner = pool === undefined ? 'Cluster' : `Workers[${pool}]`;
  const inputs: NamedInput[] = [];
  for (const [path, value, name] of edits(document)) {
    inputs.push([[owner, ...path].join('.'), name, value]);
    if (value === null && document.hasIn(path)) {
      document.deleteIn(path);
    } else if (value !== null && value !== undefined) {
      document.setIn(path, document.createNode(value));
    }
  }
  const start = documents[documents.indexOf(document) - 1]?.range[2] ?? 0;
  const text = `${template.slice(0, start)}${document.toString({ lineWidth: 0 })}${template.slice(document.range[2])}`;
  return { text, inputs };
}
