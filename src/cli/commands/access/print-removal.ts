import type { Removal } from '../../api/api-types';
import { printForPrograms } from '../../output/print-result';
import { renderTable } from '../../output/render-table';
import type { Session } from '../session';
import { revocationColumns } from './revocation-text';

/** Says what else a revocation has ended, and what it has left. The route also has an answer without a body. */
export async function printRemoval(session: Session, removal: Removal | undefined): Promise<void> {
  if (removal === undefined) {
    return;
  }
  const { terminal } = session;
  if (removal.endedInvitations.length > 0) {
    terminal.err(
      `Ended the invitations for ${removal.endedInvitations.map(({ name }) => name).join(', ')}\n`,
    );
  }
  for (const { owner, items, command } of removal.created) {
    terminal.err(`\n${owner} created or last rotated these, and they still work:\n`);
    terminal.err(renderTable(items, revocationColumns(session.now), undefined));
    terminal.err(`To end them too: ${command}\n`);
  }
  await printForPrograms(session, removal);
}
