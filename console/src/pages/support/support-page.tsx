/** The tenant's support sessions and consent setting. */
import { useQuery } from '@tanstack/react-query';
import { useParams } from 'react-router';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { consentQuery, supportSessionsQuery } from '../../api/tenant';
import { derived } from '../../ui/known';
import { Listing } from '../../ui/lists/listing';
import { RequestButton } from '../../ui/forms/action-button';
import { PlainTable } from '../../ui/lists/plain-table';
import { Empty, Page, Section } from '../../ui/page';
import { State } from '../../ui/state';
import { Age, Moment, useEachMinute } from '../../ui/time';
import { isOpen } from './is-open';
import { SessionLog, SessionReasons } from './session-parts';
import list from '../../ui/lists/list.module.css';

const PATH = '/api/v1/tenants/{tenant}';

export function SupportPage() {
  const { tenant = '' } = useParams();
  const sessions = useQuery(supportSessionsQuery(tenant));
  useEachMinute();
  const only = (isWanted: (session: Schemas['SupportSession']) => boolean) =>
    derived(sessions, ({ items }) => ({ items: items.filter(isWanted) }));
  return (
    <Page
      title="Support access"
      lead="Platform operators need a time-limited support session to access your clusters. Their reason and actions are recorded in your audit log."
    >
      <Section title="Active sessions">
        <Listing query={only(isOpen)} empty={<p className={list.line}>No active sessions</p>}>
          {(open) => <Sessions tenant={tenant} sessions={open} />}
        </Listing>
      </Section>
      <Consent tenant={tenant} />
      <Section title="Past sessions">
        <Listing query={only((session) => !isOpen(session))} empty={<Empty title="No past sessions" />}>
          {(over) => <Sessions tenant={tenant} sessions={over} />}
        </Listing>
      </Section>
    </Page>
  );
}

function Sessions({ tenant, sessions }: { tenant: string; sessions: readonly Schemas['SupportSession'][] }) {
  const refused = useRefusals(tenant);
  const end = (session: string) =>
    api.DELETE(`${PATH}/support-sessions/{session}`, { params: { path: { tenant, session } } });
  return (
    <PlainTable
      rows={sessions}
      idOf={({ id }) => id}
      cells={{
        Operator: ({ staff }) => staff,
        Reason: (session) => <SessionReasons session={session} />,
        Clusters: ({ clusters }) => clusters.join(', '),
        'Elevated for': ({ elevation }) =>
          elevation?.clusters.join(', ') || <span className="q-dim">none</span>,
        Started: ({ openedAt }) => (
          <span className="q-dim">
            <Age at={openedAt} ago />
          </span>
        ),
        Until: ({ endedAt, expiresAt, endedBy }) => (
          <span className="q-dim">
            <Moment at={endedAt ?? expiresAt} />
            {endedBy !== null && `, by ${endedBy}`}
          </span>
        ),
      }}
      actions={(session) => (
        <>
          <SessionLog tenant={tenant} session={session} log={`/t/${tenant}/audit`} />{' '}
          {isOpen(session) && (
            <RequestButton
              look="section"
              refused={refused('support-session', 'end')}
              act={() => end(session.id)}
            >
              End session
            </RequestButton>
          )}
        </>
      )}
    />
  );
}

function Consent({ tenant }: { tenant: string }) {
  const refused = useRefusals(tenant);
  const { data } = useQuery(consentQuery(tenant));
  const params = { path: { tenant } };
  return data === undefined ? null : (
    <Section
      title="Consent"
      aside={
        <RequestButton
          look="section"
          refused={refused('support-consent', data.given ? 'withdraw' : 'give')}
          act={() =>
            data.given
              ? api.DELETE(`${PATH}/support-consent`, { params })
              : api.PUT(`${PATH}/support-consent`, { params, body: {} })
          }
        >
          {data.given ? 'Withdraw' : 'Give consent'}
        </RequestButton>
      }
    >
      <p className={list.line}>
        <State state={data.given ? 'Given' : 'Not given'} tone={data.given ? 'ok' : 'idle'} />{' '}
        <span className="q-dim">
          {data.given
            ? `by ${data.by ?? 'an admin'}. Support can open sessions for all your clusters. Withdrawing consent ends all active sessions.`
            : 'Support can open sessions only for clusters with a managed control plane.'}
        </span>
      </p>
    </Section>
  );
}
