import type { ReactNode } from 'react';
import type { Backup } from '../../api/backups';
import { CopyText } from '../../ui/copy';
import { Note, PlainTable } from '../../ui/lists/plain-table';
import { State, Tag } from '../../ui/state';
import { Age, Moment, useMoment } from '../../ui/time';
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
        Created: ({ id, takenAt, clusterDeleted }) => (
          <>
            <Moment at={takenAt} />
            <span className="q-dim">
              {' '}
              · <Age at={takenAt} ago />
            </span>
            <Note>
              <CopyText text={id} />
            </Note>
            {clusterDeleted && first === undefined && <Note>Of a deleted cluster that had this name</Note>}
          </>
        ),
        State: (backup) => (
          <>
            <Proof backup={backup} />
            {backup.expiresAt !== null && <Expiry at={backup.expiresAt} />}
          </>
        ),
        Contents: (backup) => <Contents backup={backup} />,
      }}
      actions={action}
    />
  );
}

const TRIGGERS: Readonly<Record<string, string>> = {
  schedule: 'Scheduled',
  request: 'Requested',
  upgrade: 'Before an upgrade',
  'minor-upgrade': 'Before a minor upgrade',
  deletion: 'Before the deletion',
  restore: 'Before a restore',
};

function Contents({ backup }: { backup: Backup }) {
  const { reason, abandoned, storedBytes, talosVersion, kubernetesVersion } = backup;
  return (
    <>
      {TRIGGERS[reason] ?? reason}, <span className="q-number">{bytes(storedBytes)}</span>{' '}
      {abandoned && <Tag tone="warn">abandoned</Tag>}
      {abandoned && <Note>It has writes that a restore discarded.</Note>}
      <Note>
        Talos&nbsp;{talosVersion}, Kubernetes&nbsp;{kubernetesVersion}
      </Note>
    </>
  );
}

/** Unlike a `Moment`, it can wrap, which keeps the actions in view. */
const Expiry = ({ at }: { at: string }) => <Note>Estimated expiry {useMoment(at)}</Note>;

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
