import { TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useTenantMutation } from '../../api/mutation';
import { unwrap, api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, releasesQuery } from '../../api/platform';
import { ActionButton } from '../../ui/action-button';
import { ConfirmDialog } from '../../ui/confirm-dialog';
import { Listing } from '../../ui/listing';
import { Empty, Page, Section } from '../../ui/page';
import { PlainTable } from '../../ui/plain-table';
import { ProblemNotice } from '../../ui/problem-notice';
import { Tag } from '../../ui/state';
import { Age } from '../../ui/time';
import classes from './platform.module.css';
import { VersionPolicy } from './version-policy';

type Release = Schemas['TalosRelease'];

export function VersionsPage() {
  const releases = useQuery(releasesQuery);
  const refusals = useRefusals(PLATFORM);
  const [chosen, setChosen] = useState<Release>();
  const restore = useTenantMutation(PLATFORM, (version: string) =>
    unwrap(api.POST('/api/v1/releases/{version}:restore', { params: { path: { version } } })),
  );
  return (
    <Page title="Versions" lead="Versions that tenants can install or upgrade to">
      {restore.error !== null && <ProblemNotice error={restore.error} />}
      <VersionPolicy />
      <p className="q-dim">
        Community support for a Talos minor version ends when the next one is released. The starter templates
        stay on Talos 1.13, the newest minor version that Quorate has run on real machines. The version policy
        decides whether a version past its support gets a warning or is refused.
      </p>
      <Section
        title="Talos releases"
        aside={
          releases.data?.refreshedAt && (
            <span className="q-dim">
              Updated <Age at={releases.data.refreshedAt} ago />
            </span>
          )
        }
      >
        <Listing query={releases} empty={<Empty title="No releases found" />}>
          {(rows) => (
            <PlainTable
              rows={rows}
              idOf={({ version }) => version}
              cells={{
                Talos: ({ version }) => <span className={classes.whole}>{version}</span>,
                Kubernetes: ({ kubernetes }) =>
                  kubernetes === null ? 'unknown' : `${kubernetes.min}\u00a0to\u00a0${kubernetes.max}`,
                Support: ({ supportEndedOn }) => (
                  <span className={classes.whole}>
                    {supportEndedOn === null ? 'yes' : `ended ${supportEndedOn}`}
                  </span>
                ),
                Notes: ({ withdrawn, caution }) => (
                  <>
                    {withdrawn !== null && (
                      <>
                        <Tag tone="bad">withdrawn</Tag> {withdrawn.reason}; use {withdrawn.use}
                      </>
                    )}{' '}
                    {caution}
                  </>
                ),
              }}
              actions={(release) => (
                <ActionButton
                  size="xs"
                  variant="subtle"
                  refused={refusals('release', release.withdrawn === null ? 'withdraw' : 'restore')}
                  onClick={() =>
                    release.withdrawn === null ? setChosen(release) : restore.mutate(release.version)
                  }
                >
                  {release.withdrawn === null ? 'Withdraw…' : 'Restore'}
                </ActionButton>
              )}
            />
          )}
        </Listing>
      </Section>
      {chosen !== undefined && <Withdraw release={chosen} close={() => setChosen(undefined)} />}
    </Page>
  );
}

function Withdraw({ release: { version }, close }: { release: Release; close: () => void }) {
  const [use, setUse] = useState('');
  const withdraw = useTenantMutation(PLATFORM, (reason: string) =>
    unwrap(
      api.POST('/api/v1/releases/{version}:withdraw', {
        params: { path: { version } },
        body: { reason, use },
      }),
    ),
  );
  return (
    <ConfirmDialog
      title={`Withdraw Talos ${version}`}
      label="Withdraw"
      isDanger
      needsReason
      act={withdraw.mutateAsync}
      close={close}
    >
      <p>
        Blocks new installs of this version and upgrades to it. Machines that already run it are not changed.
      </p>
      <TextInput
        label="Replacement version"
        placeholder="1.13.9"
        value={use}
        onChange={(event) => setUse(event.currentTarget.value)}
        required
      />
    </ConfirmDialog>
  );
}
