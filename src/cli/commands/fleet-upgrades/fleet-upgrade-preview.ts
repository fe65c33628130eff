/** Shows what a fleet upgrade will do, and asks before its minor upgrades. */
import type { Foreseen } from '../../api/api-types';
import { printList, type ListShape } from '../../output/print-result';
import { confirmYes } from '../../terminal/confirm';
import type { Session } from '../session';
import { dryRunText } from '../templates/preview-text';
import { printForeseen } from '../templates/run-change';
import { warn } from '../templates/template-views';

const CLUSTERS: ListShape<NonNullable<Foreseen['clusters']>[number]> = {
  noun: 'cluster',
  name: ({ name }) => name,
  none: 'This server lists no clusters in a preview.',
  columns: [
    { title: 'CLUSTER', cell: ({ name }) => name },
    { title: 'TALOS', cell: ({ talosVersion }) => talosVersion },
    { title: 'KUBERNETES', cell: ({ kubernetesVersion }) => kubernetesVersion },
    { title: 'UPGRADE', cell: ({ minor }) => (minor ? 'minor' : 'patch') },
    { title: 'STAGE', cell: ({ stage }) => (stage === null ? 'skipped' : String(stage)) },
    { title: 'MESSAGE', cell: ({ skip }) => skip?.message },
  ],
};

export async function printPreview(session: Session, preview: Foreseen): Promise<void> {
  warn(session.terminal, preview.warnings ?? []);
  await printForeseen(session, preview);
  if (session.format === 'wide') {
    session.terminal.out('\n');
    await printList(session, preview.clusters ?? [], CLUSTERS);
  }
}

export async function confirmMinorUpgrades({ terminal }: Session, preview: Foreseen): Promise<void> {
  if (preview.clusters?.some(({ minor, stage }) => minor && stage !== null) === true) {
    terminal.err(dryRunText(preview, terminal));
    warn(terminal, preview.warnings ?? []);
    await confirmYes(terminal);
  }
}
