import type { ReactNode } from 'react';
import type { Backup } from '../../api/backups';
import { Note, PlainTable } from '../../ui/lists/plain-table';
import { State, Tag } from '../../ui/state';
import { Age, Moment } from '../../ui/time';
import { bytes } from '../../ui/format';

export function BackupTable({
  backups,
  first,
  action,
}: {
  backups: readonly Backup[];
  /** An extra first column: its title and cell renderer. */
  first?: { readonly title: string; readonly cell: (backup: Backup) => ReactNode };
  action?: (backup: Backup) => ReactNode;
}) {
  return (
    <PlainTable
      rows={backups}
      idOf={({ id }) => id}
      cells={{
        ...(first && { [first.title]: first.cell }),
        Created: ({ takenAt, clusterDeleted }) => (
          <>
            <Moment at={takenAt} />
            <span className="q-dim">
              {' '}
              · <Age at={takenAt} ago />
            </span>
            {clusterDeleted && first === undefined && <Note>Of a deleted cluster that had this name</Note>}
          </>
        ),
        Verification: (backup) => <Proof backup={backup} />,
        'Kept until': ({ expiresAt }) => (expiresAt === null ? '–' : <Moment at={expiresAt} />),
        Trigger: ({ reason }) => <Tag>{reason}</Tag>,
        Size: ({ storedBytes }) => <span className="q-number">{bytes(storedBytes)}</span>,
        Versions: ({ talosVersion, kubernetesVersion }) => (
          <span className="q-dim">
            Talos&nbsp;{talosVersion}, Kubernetes&nbsp;{kubernetesVersion}
          </span>
        ),
      }}
      actions={action}
    />
  );
}

function Proof({ backup: { broken, verifiedAt, drilledAt } }: { backup: Backup }) {
  if (broken !== null) {
    return (
      <>
        <State state="Broken" tone="bad" />
        <Note>{broken}</Note>
      </>
    );
  }
  if (drilledAt !== null) {
    return <State state="Restore tested" tone="ok" />;
  }
  return verifiedAt === null ? <State state="Pending" /> : <State state="Verified" tone="ok" />;
}
