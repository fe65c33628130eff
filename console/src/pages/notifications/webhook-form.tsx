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
import { EVENT_LABELS } from './event-labels';

type Events = Webhook['events'];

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
  const stored = { url: url ?? '', events, enabled };
  return (
    <ConfirmButton
      look="row"
      text="Edit…"
      refused={useRefusals(tenant)('webhook', 'update')}
      title={`Edit ${name}`}
      label="Save"
      initial={{ ...stored, authHeader: '', removesHeader: false, before: stored }}
      // Only changed fields are sent, so that another user's edit of the others stays.
      act={({ values: { removesHeader, before, ...values } }) =>
        api.PUT(`${WEBHOOKS}/{webhook}`, {
          params: { path: { tenant, webhook: name } },
          body: {
            url: values.url === before.url ? undefined : values.url,
            events: values.events.join() === before.events.join() ? undefined : values.events,
            enabled: values.enabled === before.enabled ? undefined : values.enabled,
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
