import { useInfiniteQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { describeDetail, withNames } from '../../../../src/domain/shared/audit-labels';
import type { Schemas } from '../../api/client';
import { auditQuery } from '../../api/tenant';
import { Fold } from '../../ui/fold';
import { Listing, ListTable, type ListQuery } from '../../ui/lists/listing';
import { Note } from '../../ui/lists/plain-table';
import { State, type Tone } from '../../ui/state';
import { Moment, TimedText } from '../../ui/time';
import classes from './audit.module.css';

type Row = Schemas['AuditRow'];

const TONES: Readonly<Record<Row['outcome'], Tone>> = { allowed: 'ok', denied: 'warn', failed: 'bad' };

interface AuditTableProps {
  readonly tenant: string;
  readonly query: ListQuery<Row>;
  readonly empty: ReactNode;
  /** The list has no reads, so the opening of a support session offers its own. */
  readonly foldsReads: boolean;
}

export const AuditTable = ({ tenant, query, empty, foldsReads }: AuditTableProps) => (
  <ListTable
    query={query}
    empty={empty}
    idOf={({ seq }) => String(seq)}
    cells={{
      Time: ({ at, seq }) => (
        <>
          <Moment at={at} />
          <Note>Entry {seq}</Note>
        </>
      ),
      Actor: ({ actor, names }) => <div className={classes.actor}>{withNames(actor, names)}</div>,
      Action: (row) => <Action row={row} />,
      Details: (row) => <Details tenant={tenant} row={row} foldsReads={foldsReads} />,
    }}
  />
);

/** The resource links to its filter, which needs the stored name, and that may have an ID that nobody would type. */
const Action = ({ row: { action, outcome, object, names } }: { row: Row }) => (
  <div className={classes.action}>
    <code className="q-code">{action}</code>{' '}
    {outcome !== 'allowed' && <State state={outcome} tone={TONES[outcome]} />}
    {object !== '' && (
      <div>
        <Link to={`?${new URLSearchParams({ object }).toString()}`}>
          <TimedText text={withNames(object, names)} />
        </Link>
      </div>
    )}
  </div>
);

function sessionOf({ object, detail }: Row): string | undefined {
  const [kind, id] = object.split('/');
  const session = kind === 'support-session' ? id : detail['session'];
  return typeof session === 'string' ? session : undefined;
}

function Details({ tenant, row, foldsReads }: { tenant: string; row: Row; foldsReads: boolean }) {
  const session = sessionOf(row);
  const lines = describeDetail(row.detail, row.names);
  if (lines.length === 0 && session === undefined) {
    return '–';
  }
  return (
    <div className={classes.details}>
      {lines.map(({ label, text }) => (
        <div key={label}>
          <span className="q-dim">{label}:</span> <TimedText text={text} />
        </div>
      ))}
      {session !== undefined && <Link to={`?session=${session}`}>Actions of this session</Link>}
      {session !== undefined && foldsReads && row.action === 'support-session.open' && (
        <Fold title="Reads of this session">
          <SessionReads tenant={tenant} session={session} />
        </Fold>
      )}
    </div>
  );
}

function SessionReads({ tenant, session }: { tenant: string; session: string }) {
  return (
    <Listing query={useInfiniteQuery(auditQuery(tenant, { session, only: 'reads' }))} empty="No reads">
      {(rows) => (
        <ul className={classes.reads} aria-label="Reads, newest first" tabIndex={0}>
          {rows.map(({ seq, at, action, object, names }) => (
            <li key={seq}>
              <span className="q-dim">
                <Moment at={at} />
              </span>{' '}
              <code className="q-code">{action}</code> {withNames(object, names)}
            </li>
          ))}
        </ul>
      )}
    </Listing>
  );
}
