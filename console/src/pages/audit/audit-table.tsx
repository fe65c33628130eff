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
      Actor: ({ actor, names }) => <span className={classes.name}>{withNames(actor, names)}</span>,
      Action: ({ action, outcome }) => (
        <>
          <code className={`q-code ${classes.action ?? ''}`}>{action}</code>
          {outcome !== 'allowed' && (
            <Note>
              <State state={outcome} tone={TONES[outcome]} />
            </Note>
          )}
        </>
      ),
      Resource: (row) => <Resource row={row} />,
      Details: (row) => <Details tenant={tenant} row={row} foldsReads={foldsReads} />,
    }}
  />
);

/** The filter needs the stored name, which may have an ID that nobody would type. */
const Resource = ({ row: { object, names } }: { row: Row }) =>
  object === '' ? (
    '–'
  ) : (
    <Link className={classes.name} to={`?${new URLSearchParams({ object }).toString()}`}>
      <TimedText text={withNames(object, names)} />
    </Link>
  );

function sessionOf({ object, detail }: Row): string | undefined {
  const [kind, id] = object.split('/');
  const session = kind === 'support-session' ? id : detail['session'];
  return typeof session === 'string' ? session : undefined;
}

function Details({ tenant, row, foldsReads }: { tenant: string; row: Row; foldsReads: boolean }) {
  const session = sessionOf(row);
  return (
    <div className={classes.details}>
      {describeDetail(row.detail, row.names).map(({ label, text }) => (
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
