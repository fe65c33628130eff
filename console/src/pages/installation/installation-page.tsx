import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import type { Schemas } from '../../api/client';
import { installationQuery } from '../../api/platform';
import { ReadState } from '../../ui/known';
import { Command } from '../../ui/copy';
import { Facts } from '../../ui/facts';
import { grouped } from '../../ui/format';
import { PlainTable } from '../../ui/lists/plain-table';
import { Notice } from '../../ui/notice';
import { Page, Section } from '../../ui/page';
import { State, type Tone } from '../../ui/state';
import { Age, Moment } from '../../ui/time';
import { FreezeSection } from '../freeze/freeze-section';
import { BundleButton } from '../support-bundles/bundle-button';

export function InstallationPage() {
  return (
    <Page
      title="Platform"
      lead="Change freeze, backups, encryption and settings"
      actions={
        <>
          <Button component={Link} to="/platform/jobs" variant="default">
            Queues and jobs
          </Button>
          <BundleButton />
        </>
      }
    >
      <FreezeSection />
      <PlatformStatus />
    </Page>
  );
}

const BACKUPS: Readonly<Record<Schemas['Installation']['backups']['standing'], [string, Tone]>> = {
  Fresh: ['Current', 'ok'],
  Due: ['Due', 'ok'],
  Missed: ['Overdue', 'bad'],
  Off: ['Not configured', 'warn'],
};

function PlatformStatus() {
  const { data, error, refetch } = useQuery(installationQuery);
  if (data === undefined) {
    return <ReadState of={{ data, error, refetch }} rows={6} />;
  }
  const { key, backups, settings } = data;
  const [state, tone] = BACKUPS[backups.standing];
  return (
    <>
      <Section title="Platform backups">
        <Facts
          facts={{
            State: <State state={state} tone={tone} />,
            Latest: backups.newestAt && <Age at={backups.newestAt} ago />,
            Retained: backups.kept,
          }}
        />
        {backups.standing === 'Missed' && (
          <Notice tone="bad">Two scheduled backups were missed. Check the worker logs.</Notice>
        )}
        <Command>quorate-admin platform backup</Command>
      </Section>
      <Section title="Secret encryption">
        <Facts
          facts={{
            Key: key.keyId,
            'In use since': key.since && <Moment at={key.since} />,
            Secrets: grouped(key.secrets),
            'Using another key': grouped(key.behind),
          }}
        />
        {key.behind > 0 && (
          <Notice tone="warn">
            Keep the previous key until these secrets are re-encrypted.
            <Command>node dist/app/rotate-secrets.js</Command>
          </Notice>
        )}
      </Section>
      <Section title="Effective settings">
        <PlainTable
          rows={settings}
          idOf={({ name }) => name}
          cells={{
            Setting: ({ name }) => <code>{name}</code>,
            Value: ({ value, withheld }) =>
              withheld ? <span className="q-dim">redacted</span> : <code>{value ?? '–'}</code>,
            Source: ({ source }) => <span className="q-dim">{source}</span>,
          }}
        />
      </Section>
    </>
  );
}
