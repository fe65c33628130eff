/** The operator's view of one tenant. */
import { Button, NumberInput, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState, type SyntheticEvent } from 'react';
import { Link, useParams } from 'react-router';
import { useTenantMutation } from '../../api/mutation';
import { unwrap, api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { quotaQuery } from '../../api/platform';
import { endSupport, enterSupport, type SupportSession } from '../../api/support';
import { supportSessionsQuery } from '../../api/tenant';
import { ActionButton } from '../../ui/action-button';
import { ConfirmDialog } from '../../ui/confirm-dialog';
import { Listing } from '../../ui/listing';
import { Empty, Loading, Page, Section } from '../../ui/page';
import { PlainTable } from '../../ui/plain-table';
import { ProblemNotice } from '../../ui/problem-notice';
import { State, Tag } from '../../ui/state';
import { Age, useEachMinute } from '../../ui/time';
import { isOpen } from '../support/is-open';
import classes from './platform.module.css';

const SESSIONS = '/api/v1/tenants/{tenant}/support-sessions';

export function AccountPage() {
  const { account = '' } = useParams();
  const mayReadQuota = useRefusals(account)('quota', 'get') === undefined;
  return (
    <Page
      title={account}
      back={<Link to="/platform/tenants">Tenants</Link>}
      lead="Open a support session to view clusters. The tenant can see every session."
      actions={
        <Button component={Link} to={`/platform/audit/${account}`} variant="default">
          Audit log
        </Button>
      }
    >
      <OpenSession tenant={account} />
      <Sessions tenant={account} />
      {mayReadQuota && <QuotaSection tenant={account} />}
    </Page>
  );
}

function OpenSession({ tenant }: { tenant: string }) {
  const refused = useRefusals(tenant)('support-session', 'open');
  const [reason, setReason] = useState('');
  const [clusters, setClusters] = useState('');
  const open = useTenantMutation(tenant, () =>
    unwrap(
      api.POST(SESSIONS, {
        params: { path: { tenant } },
        body: { reason, clusters: clusters.split(/[\s,]+/).filter((name) => name !== '') },
      }),
    ),
  );
  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    open.mutate(undefined, { onSuccess: ({ id }) => enterSupport(tenant, id) });
  };
  return (
    <Section title="New support session">
      <form className={classes.inline} onSubmit={submit}>
        <TextInput
          className={classes.wide}
          label="Reason"
          description="Visible to the tenant."
          value={reason}
          onChange={(event) => setReason(event.currentTarget.value)}
          minLength={10}
          maxLength={300}
          required
        />
        <TextInput
          label="Clusters"
          description="Names of the clusters to access."
          value={clusters}
          onChange={(event) => setClusters(event.currentTarget.value)}
          required
        />
        <ActionButton type="submit" refused={refused} loading={open.isPending}>
          Open for 1 hour
        </ActionButton>
      </form>
      {open.error !== null && <ProblemNotice error={open.error} />}
    </Section>
  );
}

function Sessions({ tenant }: { tenant: string }) {
  const sessions = useQuery({ ...supportSessionsQuery(tenant), refetchInterval: 10_000 });
  useEachMinute();
  const refused = useRefusals(tenant);
  const [chosen, setChosen] = useState<SupportSession>();
  const end = useTenantMutation(tenant, (id: string) => endSupport(tenant, id));
  const elevate = useTenantMutation(
    tenant,
    ({ id, clusters, reason }: Pick<SupportSession, 'id' | 'clusters' | 'reason'>) =>
      unwrap(
        api.POST(`${SESSIONS}/{session}:elevate`, {
          params: { path: { tenant, session: id } },
          body: { clusters, reason },
        }),
      ),
  );
  return (
    <Section title="Support sessions">
      {end.error !== null && <ProblemNotice error={end.error} />}
      <Listing query={sessions} empty={<Empty title="No support sessions yet" />}>
        {(rows) => (
          <PlainTable
            rows={rows}
            idOf={({ id }) => id}
            cells={{
              Operator: ({ staff }) => staff,
              Reason: ({ reason }) => reason,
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
            actions={(session) =>
              isOpen(session) && (
                <>
                  <Button size="xs" variant="default" onClick={() => enterSupport(tenant, session.id)}>
                    Enter
                  </Button>{' '}
                  <ActionButton
                    size="xs"
                    variant="default"
                    refused={refused('support-session', 'elevate')}
                    onClick={() => setChosen(session)}
                  >
                    Elevate…
                  </ActionButton>{' '}
                  <ActionButton
                    size="xs"
                    variant="default"
                    refused={refused('support-session', 'end')}
                    onClick={() => end.mutate(session.id)}
                  >
                    End
                  </ActionButton>
                </>
              )
            }
          />
        )}
      </Listing>
      {chosen !== undefined && (
        <ConfirmDialog
          title="Elevate support session"
          label={`Elevate for ${chosen.clusters.join(', ')}`}
          needsReason
          act={(reason) => elevate.mutateAsync({ ...chosen, reason })}
          close={() => setChosen(undefined)}
        >
          <p>
            An elevated session can pause and resume these clusters, retry upgrades, and lock, protect or
            replace machines. It can also read built-in Kubernetes objects other than Secrets.
          </p>
        </ConfirmDialog>
      )}
    </Section>
  );
}

const LIMITS = ['clusters', 'machines', 'tokens'] as const;

function QuotaSection({ tenant }: { tenant: string }) {
  const { data, error, refetch } = useQuery(quotaQuery(tenant));
  return (
    <Section title="Quota">
      {error !== null && <ProblemNotice error={error} retry={refetch} />}
      {data === undefined && error === null && <Loading rows={1} />}
      {/* Keyed by limits only, so a usage change does not reset the form. */}
      {data !== undefined && (
        <QuotaForm key={LIMITS.map((name) => data[name].limit).join()} tenant={tenant} quota={data} />
      )}
    </Section>
  );
}

function QuotaForm({ tenant, quota }: { tenant: string; quota: Schemas['Quota'] }) {
  const refused = useRefusals(tenant)('quota', 'write');
  const [limits, setLimits] = useState(() =>
    Object.fromEntries(LIMITS.map((name) => [name, quota[name].limit])),
  );
  const write = useTenantMutation(tenant, () =>
    unwrap(api.PUT('/api/v1/tenants/{tenant}/quota', { params: { path: { tenant } }, body: limits })),
  );
  return (
    <div className={classes.inline}>
      {LIMITS.map((name) => (
        <NumberInput
          key={name}
          className={classes.limit}
          label={`${name[0]?.toUpperCase()}${name.slice(1)}`}
          description={`${quota[name].used} in use`}
          min={0}
          value={limits[name] ?? 0}
          onChange={(value) => setLimits({ ...limits, [name]: Number(value) })}
        />
      ))}
      <ActionButton
        variant="default"
        refused={refused}
        loading={write.isPending}
        onClick={() => write.mutate()}
      >
        Save
      </ActionButton>
      {write.error !== null && <ProblemNotice error={write.error} />}
    </div>
  );
}
