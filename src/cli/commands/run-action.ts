/** Sends a cluster change: previews it with --dry-run, and asks for confirmation if it is destructive. */
import type { SyncPreview, SyncedTemplate } from '../api/api-types';
import { CliError } from '../cli-error';
import { EXIT } from '../exit-codes';
import { plain } from '../output/plain-text';
import { printOne } from '../output/print-result';
import { finishOperation, finishUnchanged, type WaitFlags } from './operations/finish-operation';
import { previewText } from './templates/preview-text';
import { durationFlag, type Session } from './session';
import { PREVIEW, warn } from './templates/template-views';

export interface ChangeFlags extends WaitFlags {
  readonly dryRun?: boolean;
  readonly previewToken?: string;
  readonly yes?: boolean;
  readonly destroy?: boolean;
}

export interface Change {
  readonly path: string;
  readonly body: object;
  readonly query: Readonly<Record<string, string>>;
  /** Fetches a preview of the change. It does not throw if the change is refused: the real request reports that. */
  readonly fetchPreview: () => Promise<SyncPreview>;
}

export async function runAction(session: Session, change: Change, flags: ChangeFlags): Promise<void> {
  const { terminal, api, format } = session;
  const { path, body, query } = change;
  durationFlag('--timeout', flags.timeout);
  if (flags.dryRun === true) {
    const preview = await api.post<SyncPreview>(path, body, { query: { ...query, dryRun: 'true' } });
    warn(terminal, preview.warnings);
    await printOne(terminal, format, preview, PREVIEW, (p) => previewText(p, terminal));
    refuseDestruction(preview, flags);
    return;
  }
  const agreed = await confirmChange(session, change, flags);
  const previewToken = flags.previewToken ?? agreed;
  const { warnings, ...operation } = await api.post<SyncedTemplate>(path, body, {
    query: { ...query, ...(previewToken !== undefined && { previewToken }) },
  });
  warn(terminal, warnings);
  const finish = operation.unchanged ? finishUnchanged : finishOperation;
  return finish(session, operation, flags);
}

/**
 * Shows a destructive change, and asks for confirmation on a terminal. The returned preview token limits the change
 * to what was shown.
 */
async function confirmChange(
  { terminal }: Session,
  { fetchPreview }: Change,
  flags: ChangeFlags,
): Promise<string | undefined> {
  const { consequences, token } = await fetchPreview();
  refuseDestruction({ consequences }, flags);
  const lost = consequences.filter(({ destructive }) => destructive);
  if (lost.length === 0 || token === null) {
    // With `--no-destroy`, send the preview token, so that a sync that has since become destructive fails.
    return flags.destroy === false ? (token ?? undefined) : undefined;
  }
  lost.forEach(({ what }) => terminal.err(`Destroys: ${plain(what)}\n`));
  if (flags.yes !== true && flags.previewToken === undefined && terminal.stdinIsTty && terminal.stderrIsTty) {
    const answer = await terminal.ask('Type yes to continue: ');
    if (answer !== 'yes') {
      throw new CliError('nothing was changed', { exitCode: EXIT.failed });
    }
  }
  return token;
}

function refuseDestruction(
  { consequences }: Pick<SyncPreview, 'consequences'>,
  { destroy }: ChangeFlags,
): void {
  const why = consequences.filter(({ destructive }) => destructive).map(({ what }) => plain(what));
  if (destroy === false && why.length > 0) {
    throw new CliError('this change would wipe machines or delete data; nothing was changed', {
      why,
      next: 'keep them in the template, or run it without --no-destroy',
    });
  }
}
