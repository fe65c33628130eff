/** An operator's support sessions in one tenant. */

import { useSearchParams } from 'react-router';
import { TextInput, Button, MultiSelect } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { unwrap, api } from '../../api/client';
import { rowsSoFar } from '../../api/paging';
import { useRefusals } from '../../api/permissions';
import { enterSupport, type SupportSession, endSupport } from '../../api/support';
import { supportSessionsQuery } from '../../api/tenant';
import { ActionButton, RequestButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { useRequestForm } from '../../ui/forms/use-request-form';
import { ListTable } from '../../ui/lists/listing';
import { Section, Empty } from '../../ui/page';
import { ProblemNotice } from '../../ui/problem-notice';
import { Tag, State } from '../../ui/state';
import { useEachMinute, Age } from '../../ui/time';
import { useTenantClusters } from '../tenancy/tenant-clusters';
import { isOpen } from './is-open';
import { SessionLog, SessionReasons } from './session-parts';
import classes from '../../ui/forms/inline-form.module.css';

const SESSIONS = '/api/v1/tenants/{tenant}/support-sessions';

export function OpenSession({ tenant }: { tenant: string }) {
  const refused = useRefusals(tenant)('support-session', 'open');
  const initial = { reason: '', clusters: useSearchParams()[0].getAll('cluster') };

  const names = rowsSoFar(useTenantClusters(tenant).data).map(({ name }) => name);
  const { field, submit, isPending, error } = useRequestForm(initial, async (body) => {
    enterSupport(tenant, (await unwrap(api.POST(SESSIONS, { params: { path: { tenant } }, body }))).id);
  });
  return (
    <Section title="New support session">
      <form className={classes.inline} onSubmit={submit}>
        <TextInput
          className={classes.wide}
          label="Reason"
          autoFocus={initial.clusters.length > 0}
          description="Visible to the tenant."
          minLength={10}
          maxLength={300}
          required
          {...field('reason')}
        />
        <MultiSelect
          className={classes.wide}
          label="Clusters"
          description="The clusters to access."
          searchable
          withAsterisk
          data={names}
          {...field('clusters')}
        />
        <ActionButton type="submit" refused={refused} loading={isPending}>
          Open for 1 hour
        </ActionButton>
      </form>
      {error !== null && <ProblemNotice error={error} />}
    </Section>
  );
}

export function StaffSessions({ tenant }: { tenant: string }) {
  useEachMinute();
  return (
    <Section title="Support sessions">
      <ListTable
        query={useQuery({ ...supportSessionsQuery(tenant), refetchInterval: 10_000 })}
        empty={<Empty title="No support sessions yet" />}
        idOf={({ id }) => id}
        cells={{
          Operator: ({ staff }) => staff,
          Reason: (session) => <SessionReasons session={session} />,
          Clusters: ({ clusters, elevation }) =>
            clusters.map((name) => (
              <Tag key={name} tone={elevation?.clusters.includes(name) ? 'warn' : 'idle'}>
                {name}
                {elevation?.clusters.includes(name) && ', elevated'}
              </Tag>
            )),
          Opened: ({ openedAt }) => <Age at={openedAt} ago />,
          State: (session) =>
            isOpen(session) ? <State state="Open" tone="warn" /> : <State state="Ended" />,
        }}
        actions={(session) => (
          <>
            <SessionLog tenant={tenant} session={session} log={`/platform/audit/${tenant}`} />{' '}
            {isOpen(session) && <Actions tenant={tenant} session={session} />}
          </>
        )}
      />
    </Section>
  );
}

function Actions({ tenant, session: { id, clusters } }: { tenant: string; session: SupportSession }) {
  const refused = useRefusals(tenant);
  const params = { path: { tenant, session: id } };
  return (
    <>
      <Button size="xs" variant="default" onClick={() => enterSupport(tenant, id)}>
        Enter
      </Button>{' '}
      <ConfirmButton
        look="section"
        text="Elevate…"
        refused={refused('support-session', 'elevate')}
        title="Elevate support session"
        label={`Elevate for ${clusters.join(', ')}`}
        needsReason
        act={({ reason }) =>
          api.POST(`${SESSIONS}/{session}:elevate`, { params, body: { clusters, reason } })
        }
      >
        <p>
          An elevated session can pause and resume these clusters, retry upgrades, and lock, protect or
          replace machines. It can also read built-in Kubernetes objects other than Secrets.
        </p>
      </ConfirmButton>{' '}
      <RequestButton
        look="section"
        refused={refused('support-session', 'end')}
        act={() => endSupport(tenant, id)}
      >
        End
      </RequestButton>
    </>
  );
}
