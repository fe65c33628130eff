import { Checkbox, NativeSelect, PasswordInput, Stack, TextInput } from '@mantine/core';
import { useState } from 'react';
import { unwrap, api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { WEBHOOKS, type Webhook } from '../../api/webhooks';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ShownOnce } from '../../ui/forms/shown-once';
import type { Fields } from '../../ui/forms/use-request-form';
import { NAME_RULE } from '../../../../src/domain/shared/display-labels';

type Events = Webhook['events'];

const EVENT_LABELS: Readonly<Record<Events[number], string>> = {
  'cluster.down': 'Cluster is down',
  'cluster.at_risk': 'Cluster is at risk',
  'cluster.recovered': 'Cluster is available again',
  'cluster.action_required': 'Cluster needs action',
  'cluster.action_resolved': 'Cluster no longer needs action',
  'cluster.incident_closed': 'An incident ended because its cluster was deleted',
  'cluster.restore_requested': 'A platform operator requested a restore',
  'cluster.restore_failed': 'A restore could not begin',
  'cluster.restored': 'Data was restored',
  'cluster.exported': 'Cluster was exported',
  'cluster.keys_exposed': "A cluster's keys should be replaced",
  'cluster.signing_key_switched': 'Earlier service-account tokens end in an hour',
  'cluster.undersized': 'A larger control plane is advised',
  'workers.lost': 'Cluster has lost workers',
  'workers.recovered': 'Cluster has its workers again',
  'workers.disk_full': "A worker's disk is full",
  'workers.disk_recovered': "No worker's disk is full any more",
  'machine.replaced': 'Machine was replaced',
  'backup.overdue': 'Backup is overdue',
  'backup.recovered': 'Backup is no longer overdue',
  'backup.unscheduled': 'A cluster is not backed up',
  'backup.unreadable': 'A backup cannot be restored',
  'backup.readable': 'A backup can be read again',
  'backup.not_deleted': 'An expired backup could not be deleted',
  'upgrade.planned': 'Upgrade is planned',
  'upgrade.held': 'Upgrade held by an earlier cluster',
  'upgrade.skipped': 'Upgrade skipped the cluster',
  'upgrade.finished': 'Upgrade finished',
  'upgrade.halted': 'Upgrade halted',
  'drain.blocked': 'Disruption budget blocks maintenance',
  'drain.timed_out': 'Drain timed out',
  'cluster.expiring': 'Cluster expires soon',
  'cluster.expiry_blocked': 'Expired cluster cannot be deleted',
  'workers.stranded': 'A leaving worker is down with its data',
  'version.support_ending': 'Support for a version is ending',
  'maintenance_window.overridden': 'Maintenance window was overridden',
  'support_session.opened': 'Support session was opened',
  'token.expiring': 'An API token expires soon',
  'member.bound': 'A first login bound a role to a person',
  'fleet_upgrade.finished': 'Fleet upgrade, drain, recovery or config rollout finished',
  'fleet_upgrade.halted': 'Fleet upgrade, drain or config rollout halted',
  'fleet_upgrade.stalled': 'Fleet upgrade, drain, recovery or config rollout makes no progress',
  'provider.offline': 'Provider is offline',
  'provider.lacks_capacity': 'Provider lacks capacity',
  'provider.recovered': 'Provider has recovered',
  'cluster.created': 'Cluster was created',
  'cluster.ready': 'New cluster is ready',
  'cluster.deleted': 'Cluster was deleted',
};

const PLATFORM_ONLY = /^(fleet_upgrade\.|provider\.|cluster\.(created|deleted)$)/;

const FORMATS = [
  { value: 'standard', label: 'Signed JSON (Standard Webhooks)' },
  { value: 'slack', label: 'Slack incoming webhook' },
];

export function NewWebhook({ tenant }: { tenant: string }) {
  const [created, setCreated] = useState<Schemas['CreatedWebhook']>();
  return (
    <>
      <ConfirmButton<Pick<Webhook, 'name' | 'format' | 'events'> & { url: string; authHeader: string }>
        text="New webhook"
        refused={useRefusals(tenant)('webhook', 'create')}
        title="New webhook"
        label="Create"
        initial={{ name: '', format: 'standard', url: '', authHeader: '', events: [] }}
        act={({ values }) =>
          unwrap(
            api.POST(WEBHOOKS, {
              params: { path: { tenant } },
              body: { ...values, authHeader: values.authHeader.trim() || null },
            }),
          ).then(setCreated)
        }
      >
        {({ field, values }) => (
          <>
            <TextInput
              data-autofocus
              required
              label="Name"
              description={`Use ${NAME_RULE}.`}
              {...field('name')}
            />
            <NativeSelect label="Format" data={FORMATS} {...field('format')} />
            <TextInput
              required
              label="URL"
              description={values.format === 'slack' && 'Stored encrypted and never shown again.'}
              {...field('url')}
            />
            <HeaderInput field={field} stored={null} />
            <EventChoice tenant={tenant} field={field} />
          </>
        )}
      </ConfirmButton>
      {typeof created?.signingSecret === 'string' && (
        <ShownOnce
          title={`Signing secret of ${created.name}`}
          secret={created.signingSecret}
          close={() => setCreated(undefined)}
        >
          <p>Verify each request with this secret and a Standard Webhooks library.</p>
        </ShownOnce>
      )}
    </>
  );
}

export function EditWebhook({
  tenant,
  webhook: { name, url, events, enabled, authHeaderName },
}: {
  tenant: string;
  webhook: Webhook;
}) {
  return (
    <ConfirmButton
      look="row"
      text="Edit…"
      refused={useRefusals(tenant)('webhook', 'update')}
      title={`Edit ${name}`}
      label="Save"
      initial={{ url: url ?? '', authHeader: '', removesHeader: false, events, enabled }}
      act={({ values: { removesHeader, ...values } }) =>
        api.PUT(`${WEBHOOKS}/{webhook}`, {
          params: { path: { tenant, webhook: name } },
          body: {
            ...values,
            url: values.url === (url ?? '') ? undefined : values.url,
            authHeader: removesHeader ? null : values.authHeader.trim() || undefined,
          },
        })
      }
    >
      {({ field }) => (
        <>
          <TextInput
            data-autofocus
            required={url !== null}
            label="URL"
            description={url === null && 'Leave it empty to keep the current URL.'}
            {...field('url')}
          />
          <HeaderInput field={field} stored={authHeaderName} />
          {authHeaderName !== null && <Checkbox label="Remove the header" {...field('removesHeader')} />}
          <Checkbox label="Enabled" {...field('enabled')} />
          <EventChoice tenant={tenant} field={field} />
        </>
      )}
    </ConfirmButton>
  );
}

function EventChoice({ tenant, field }: { tenant: string } & Pick<Fields<{ events: Events }>, 'field'>) {
  const offered = Object.entries(EVENT_LABELS).filter(
    ([type]) => tenant === PLATFORM || !PLATFORM_ONLY.test(type),
  );
  return (
    <Checkbox.Group
      label="Events"
      description={`Select none to receive all events${tenant === PLATFORM ? ', except the creation and deletion of clusters' : ''}.`}
      {...field('events')}
    >
      <Stack gap="xs" mt="xs">
        {offered.map(([type, label]) => (
          <Checkbox key={type} value={type} label={label} />
        ))}
      </Stack>
    </Checkbox.Group>
  );
}

function HeaderInput({
  field,
  stored,
}: { stored: string | null } & Pick<Fields<{ authHeader: string }>, 'field'>) {
  return (
    <PasswordInput
      label="Authentication header"
      autoComplete="new-password"
      description={
        stored === null
          ? 'Optional, such as "Authorization: Bearer TOKEN". Stored encrypted and never shown again.'
          : `Leave it empty to keep the current ${stored} header.`
      }
      {...field('authHeader')}
    />
  );
}
