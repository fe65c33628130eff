/** `quorate provider close` and `reopen`. */
import type { FailureDomainPreview } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { printText } from '../../output/print-result';
import { renderTable } from '../../output/render-table';
import type { Session } from '../session';
import type { DryRunFlags } from '../templates/run-change';

interface DomainFlags {
  readonly failureDomain: string;
}

function previewText({ summary, warnings, clusters }: FailureDomainPreview): string {
  const table = renderTable(clusters, [
    { title: 'CLUSTER', cell: ({ cluster }) => cluster },
    { title: 'ROLE', cell: ({ role }) => role },
    { title: 'MACHINES', cell: ({ machines }) => machines },
    { title: 'DURING A REBOOT', cell: ({ message }) => message },
  ]);
  const lines = [summary, ...warnings.map((warning) => `Warning: ${warning}`)];
  return `${clusters.length === 0 ? '' : table}${lines.join('\n')}\n`;
}

export async function close(
  session: Session,
  providers: string[],
  { failureDomain, reason, dryRun }: DomainFlags & DryRunFlags & { readonly reason?: string },
): Promise<void> {
  if (reason === undefined && dryRun !== true) {
    throw usageError('closing a failure domain needs a reason', 'add --reason, or --dry-run for the preview');
  }
  const preview = await session.api.post('/fleet/failure-domains:close', {
    query: { dryRun: String(dryRun === true) },
    body: { failureDomain, providers, reason: reason ?? 'dry run' },
  });
  await printText(session, preview, `failure-domain/${failureDomain}`, previewText);
  if (dryRun !== true) {
    session.terminal.err(
      `${failureDomain} is closed to new machines of ${providers.join(', ')}. Its machines keep running, and one that is being created may still arrive.\n`,
    );
  }
}

export async function reopen(
  session: Session,
  providers: string[],
  { failureDomain }: DomainFlags,
): Promise<void> {
  await session.api.post('/fleet/failure-domains:reopen', { body: { failureDomain, providers } });
  session.terminal.err(`${failureDomain} is open to new machines of ${providers.join(', ')}.\n`);
}
