import { Button, NativeSelect } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, releasesQuery } from '../../api/platform';
import { counted } from '../../ui/format';
import { RequestButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Listing } from '../../ui/lists/listing';
import { Note, PlainTable } from '../../ui/lists/plain-table';
import { Empty, Page, Section } from '../../ui/page';
import { Tag } from '../../ui/state';
import { Age } from '../../ui/time';
import { KubernetesReleases } from './kubernetes-releases';
import { minorOf } from './support-ends';
import { VersionPolicy } from './version-policy';
import { VersionSelect } from './version-select';
import classes from '../../ui/forms/inline-form.module.css';

type Release = Schemas['TalosRelease'];

export function VersionsPage() {
  const releases = useQuery(releasesQuery);
  const [shown, setShown] = useState<string>();
  return (
    <Page title="Versions" lead="Versions that tenants can install or upgrade to">
      <VersionPolicy />
      <Section
        title="Talos and Kubernetes"
        aside={
          releases.data?.refreshedAt && (
            <span className="q-dim">
              Updated <Age at={releases.data.refreshedAt} ago />
            </span>
          )
        }
      >
        <Listing query={releases} empty={<Empty title="No releases found" />}>
          {(rows) => <Minors releases={rows} show={setShown} />}
        </Listing>
      </Section>
      <p className="q-dim">
        Community support for a Talos minor version ends when the next one is released. Its releases still
        work, and the version policy decides whether tenants get a warning or a refusal.
      </p>
      {releases.data !== undefined && <Patches all={releases.data.items} minor={shown} show={setShown} />}
      <KubernetesReleases />
    </Page>
  );
}

const range = (min: string, max: string) => <span className={classes.whole}>{`${min}–${max}`}</span>;

function Minors({ releases, show }: { releases: readonly Release[]; show: (minor: string) => void }) {
  const rows = [...Map.groupBy(releases, ({ version }) => minorOf(version))].flatMap(([minor, all]) => {
    const newest = all.find(({ withdrawn }) => withdrawn === null) ?? all[0];
    return newest === undefined ? [] : { ...newest, minor, count: all.length };
  });
  return (
    <PlainTable
      rows={rows}
      idOf={({ minor }) => minor}
      cells={{
        Talos: ({ minor }) => minor,
        Newest: ({ version }) => <span className={classes.whole}>{version}</span>,
        Kubernetes: ({ kubernetes }) =>
          kubernetes === null ? 'unknown' : range(kubernetes.min, kubernetes.max),
        'Kubernetes (managed)': ({ kubernetes }) =>
          kubernetes === null ? 'unknown' : range(kubernetes.managedMin, kubernetes.max),
        'Community support': ({ supportEndedOn }) => (
          <span className={classes.whole}>
            {supportEndedOn === null ? 'current' : `ended ${supportEndedOn}`}
          </span>
        ),
      }}
      actions={({ minor, count }) => (
        <Button component="a" href="#releases" size="xs" variant="subtle" onClick={() => show(minor)}>
          {counted(count, 'release')}
          <span className="q-hidden"> of Talos {minor}</span>
        </Button>
      )}
    />
  );
}

interface PatchesProps {
  readonly all: readonly Release[];
  /** Defaults to the newest. */
  readonly minor: string | undefined;
  readonly show: (minor: string) => void;
}

function Patches({ all, minor, show }: PatchesProps) {
  const minors = [...new Set(all.map(({ version }) => minorOf(version)))];
  const shown = minor ?? minors[0];
  return (
    <Section
      title="Talos releases"
      aside={
        <NativeSelect
          id="releases"
          aria-label="Talos minor version"
          size="xs"
          data={minors}
          value={shown ?? ''}
          onChange={({ target }) => show(target.value)}
        />
      }
    >
      <PlainTable
        rows={all.filter(({ version }) => minorOf(version) === shown)}
        idOf={({ version }) => version}
        cells={{
          Release: ({ version, withdrawn, caution }) => (
            <>
              {version}{' '}
              {withdrawn !== null && (
                <Tag tone="bad">{withdrawn.upstream ? 'withdrawn upstream' : 'withdrawn'}</Tag>
              )}
              {withdrawn !== null && (
                <Note>
                  {withdrawn.reason}; use {withdrawn.use}
                </Note>
              )}
              {caution !== null && <Note>{caution}</Note>}
            </>
          ),
          Released: ({ releasedOn }) => <span className={classes.whole}>{releasedOn ?? 'unknown'}</span>,
        }}
        actions={(release) => release.withdrawn?.upstream !== true && <Offer release={release} />}
      />
    </Section>
  );
}

function Offer({ release: { version, withdrawn } }: { release: Release }) {
  const refused = useRefusals(PLATFORM);
  const params = { path: { version } };
  return withdrawn === null ? (
    <ConfirmButton
      look="row"
      refused={refused('release', 'withdraw')}
      title={`Withdraw Talos ${version}`}
      label="Withdraw"
      isDanger
      needsReason
      initial={{ use: '' }}
      act={({ values: { use }, reason }) =>
        api.POST('/api/v1/releases/{version}:withdraw', { params, body: { reason, use } })
      }
    >
      {({ field }) => (
        <>
          <p>
            Blocks new installs of this version and upgrades to it. Machines that already run it are not
            changed.
          </p>
          <VersionSelect
            required
            part="talos"
            none="Select a version"
            label="Replacement version"
            except={version}
            {...field('use')}
          />
        </>
      )}
    </ConfirmButton>
  ) : (
    <RequestButton
      look="row"
      refused={refused('release', 'restore')}
      act={() => api.POST('/api/v1/releases/{version}:restore', { params })}
    >
      Restore
    </RequestButton>
  );
}
