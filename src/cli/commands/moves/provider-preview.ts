/** Shows what an action on a whole provider does to each of its clusters. */
import { displayLabel } from '../../../domain/shared/display-labels';
import type { ProviderPreview } from '../../api/api-types';
import { CliError } from '../../cli-error';
import { printText } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import { renderTable } from '../../output/render-table';
import type { Session } from '../session';

export interface ProviderAction {
  readonly action: 'drain' | 'declare-lost' | 'withdraw-loss' | 'alias' | 'delete';
  readonly to?: string;
  readonly alias?: string;
  readonly overridesWindow?: string;
}

export const readPreview = (
  { api }: Session,
  name: string,
  action: ProviderAction,
): Promise<ProviderPreview> => api.get('/fleet/providers/{name}/preview', { name, query: { ...action } });

export function providerPreviewText(
  { summary, warnings, room, clusters }: ProviderPreview,
  now: number,
): string {
  const lines = [
    summary,
    ...warnings.map((warning) => `Warning: ${warning}`),
    ...(room === null ? [] : [`${room.fits === false ? 'Warning: ' : ''}${room.message}.`]),
  ];
  const table = renderTable(clusters, [
    { title: 'CLUSTER', cell: ({ name }) => name },
    { title: 'SIZE', cell: ({ size }) => size },
    { title: 'HEALTH', cell: ({ verdict }) => displayLabel(verdict) },
    { title: 'BACKUP AGE', cell: ({ newestBackupAt }) => relativeAge(newestBackupAt, now) },
    { title: 'WHAT HAPPENS', cell: ({ message }) => message },
  ]);
  return `${clusters.length === 0 ? '' : table}${lines.join('\n')}\n`;
}

/** Answers `--dry-run`, and fails if the action would. */
export async function printPreview(session: Session, name: string, action: ProviderAction): Promise<void> {
  const preview = await readPreview(session, name, action);
  const { refusal } = preview;
  if (refusal !== null) {
    throw new CliError(refusal.message, refusal.help === null ? {} : { next: refusal.help });
  }
  await printText(session, preview, `provider/${name}`, () => providerPreviewText(preview, session.now));
}

/** Shows the preview before the action is confirmed or sent. The action reports its own refusal. */
export async function announcePreview(session: Session, name: string, action: ProviderAction): Promise<void> {
  const preview = await readPreview(session, name, action);
  if (preview.refusal === null) {
    session.terminal.err(providerPreviewText(preview, session.now));
  }
}
