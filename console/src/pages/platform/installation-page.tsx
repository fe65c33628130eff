import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useAct } from '../../api/act';
import { answer, api, type Schemas } from '../../api/client';
import { freezeQuery } from '../../api/freeze';
import { useRefusals } from '../../api/permissions';
import { installationQuery, PLATFORM } from '../../api/platform';
import { ActionButton } from '../../ui/action-button';
import { Ask } from '../../ui/ask';
import { Command } from '../../ui/copy';
import { Facts } from '../../ui/facts';
import { Notice } from '../../ui/notice';
import { Loading, Page, Section } from '../../ui/page';
import { PlainTable } from '../../ui/plain-table';
import { ProblemNotice } from '../../ui/problem-notice';
import { State, type Tone } from '../../ui/state';
import { Age, Moment } from '../../ui/time';
import { grouped } from '../../ui/words';

/** The installation as a whole, and not what is in it. */
export function InstallationPage() {
  return (
    <Page title="Platform" lead="The installation as a whole">
      <Changes />
      <Standing />
    </Page>
  );
}

const BACKUPS: Readonly<Record<Schemas['Installation']['backups']['standing'], [string, Tone]>> = {
  Fresh: ['Current', 'ok'],
  Due: ['Due', 'ok'],
  Missed: ['Overdue', 'bad'],
  Off: ['No store', 'warn'],
};

function Standing() {
  const { data, error, refetch } = useQuery(installationQuery);
  if (data === undefined) {
    return error === null ? <Loading rows={6} /> : <ProblemNotice error={error} retry={refetch} />;
  }
  const { key, backups, settings } = data;
  const [state, tone] = BACKUPS[backups.standing];
  return (
    <>
      <Section title="Backups of the platform">
        <Facts
          facts={{
            State: <State state={state} tone={tone} />,
            Newest: backups.newestAt && <Age at={backups.newestAt} ago />,
            Kept: backups.kept,
          }}
        />
        {backups.standing === 'Missed' && (
          <Notice tone="bad">Two turns have failed: the log of the workers says why.</Notice>
        )}
        <Command>quorate-admin platform backup</Command>
      </Section>
      <Section title="Key of the secrets">
        <Facts
          facts={{
            Key: key.keyId,
            'In use since': key.since && <Moment at={key.since} />,
            Secrets: grouped(key.secrets),
            'Under another key': grouped(key.behind),
          }}
        />
        {key.behind > 0 && (
          <Notice tone="warn">
            Keep the other key until these are encrypted anew.
            <Command>node dist/app/rotate-secrets.js</Command>
          </Notice>
        )}
      </Section>
      <Section title="Settings in force">
        <PlainTable
          rows={settings}
          idOf={({ name }) => name}
          cells={{
            Setting: ({ name }) => <code>{name}</code>,
            Value: ({ value, withheld }) =>
              withheld ? <span className="q-dim">set, not shown</span> : (value ?? '–'),
            From: ({ source }) => <span className="q-dim">{source}</span>,
          }}
        />
      </Section>
    </>
  );
}

function Changes() {
  const { data: freeze, error, refetch } = useQuery(freezeQuery);
  const [isAsking, setAsking] = useState(false);
  const refused = useRefusals(PLATFORM);
  const set = useAct(PLATFORM, (reason: string) => answer(api.PUT('/api/v1/freeze', { body: { reason } })));
  const end = useAct(PLATFORM, () => answer(api.DELETE('/api/v1/freeze')));
  if (freeze === undefined) {
    return error === null ? <Loading rows={2} /> : <ProblemNotice error={error} retry={refetch} />;
  }
  return (
    <Section
      title="Changes"
      aside={
        freeze.frozen ? (
          <ActionButton
            size="xs"
            refused={refused('freeze', 'end')}
            loading={end.isPending}
            onClick={() => end.mutate()}
          >
            Let changes go on
          </ActionButton>
        ) : (
          <ActionButton
            size="xs"
            variant="default"
            refused={refused('freeze', 'set')}
            onClick={() => setAsking(true)}
          >
            Freeze changes…
          </ActionButton>
        )
      }
    >
      {end.error !== null && <ProblemNotice error={end.error} />}
      <Facts
        facts={{
          State: freeze.frozen ? <State state="Frozen" tone="warn" /> : <State state="Going on" tone="ok" />,
          Since: freeze.since && <Moment at={freeze.since} />,
          Reason: freeze.reason,
          By: freeze.by,
        }}
      />
      {isAsking && (
        <Ask
          title="Freeze all changes"
          label="Freeze"
          isDanger
          needsReason
          act={set.mutateAsync}
          close={() => setAsking(false)}
        >
          <p>
            No tenant changes anything, and no step begins on any cluster, until you end it; what runs
            finishes. Clusters serve, and are looked at and backed up. Every tenant reads the reason.
          </p>
          <Command>quorate platform freeze --reason WHY --tenant platform</Command>
        </Ask>
      )}
    </Section>
  );
}
