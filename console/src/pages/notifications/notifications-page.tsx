import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useParams } from 'react-router';
import { api } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { WEBHOOKS, webhooksQuery, type Webhook } from '../../api/webhooks';
import { ActionButton, RequestButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ListTable } from '../../ui/lists/listing';
import { Note } from '../../ui/lists/plain-table';
import { Empty, Page, Section } from '../../ui/page';
import { State } from '../../ui/state';
import { Deliveries } from './deliveries';
import { EVENT_LABELS } from './event-labels';
import { EditWebhook, NewWebhook } from './webhook-form';

const CELLS = {
  Name: ({ name }: Webhook) => name,
  Destination: ({ host, format }: Webhook) => (
    <>
      {host}
      <Note>{format === 'slack' ? 'Slack' : 'Signed JSON'}</Note>
    </>
  ),
  Events: ({ events }: Webhook) => events.map((type) => EVENT_LABELS[type]).join('; ') || 'All',
  State: ({ enabled }: Webhook) => (
    <State state={enabled ? 'Enabled' : 'Disabled'} tone={enabled ? 'ok' : 'idle'} />
  ),
};

export function NotificationsPage() {
  const { tenant = PLATFORM } = useParams();
  const refused = useRefusals(tenant);
  const list = useQuery(webhooksQuery(tenant));
  const [chosen, choose] = useState<string>();
  const shown = list.data?.items.find(({ name }) => name === chosen);
  const actions = (webhook: Webhook) => {
    const { name } = webhook;
    const params = { path: { tenant, webhook: name } };
    const test = () => api.POST(`${WEBHOOKS}/{webhook}:test`, { params, body: {} }).then(() => choose(name));
    const remove = () => {
      choose(undefined);
      return api.DELETE(`${WEBHOOKS}/{webhook}`, { params });
    };
    return (
      <>
        <RequestButton look="row" refused={refused('webhook', 'test')} act={test}>
          Send test
        </RequestButton>
        <ActionButton look="row" refused={refused('webhook', 'get')} onClick={() => choose(name)}>
          Deliveries
        </ActionButton>
        <EditWebhook tenant={tenant} webhook={webhook} />
        <ConfirmButton
          look="row"
          refused={refused('webhook', 'delete')}
          title={`Delete ${name}`}
          label="Delete"
          isDanger
          act={remove}
        >
          <p>Its pending notifications are not sent, and its delivery log is deleted.</p>
        </ConfirmButton>
      </>
    );
  };
  return (
    <Page
      title="Notifications"
      lead={`Send events about ${tenant === PLATFORM ? 'all tenants' : 'your clusters'} to a webhook or to Slack.`}
      actions={<NewWebhook tenant={tenant} />}
    >
      <Section title="Webhooks">
        <ListTable
          query={list}
          empty={<Empty title="No webhooks yet" />}
          idOf={({ id }) => id}
          cells={CELLS}
          actions={actions}
        />
      </Section>
      {shown !== undefined && <Deliveries tenant={tenant} webhook={shown.name} />}
    </Page>
  );
}
