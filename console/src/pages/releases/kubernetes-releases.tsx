import { TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { ADD_ONLY, api } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, kubernetesReleasesQuery } from '../../api/platform';
import { RequestButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ListTable } from '../../ui/lists/listing';
import { Note } from '../../ui/lists/plain-table';
import { Empty, Section } from '../../ui/page';

const put = (version: string, body: { withdrawn?: string }, header = {}): Promise<unknown> =>
  api.PUT('/api/v1/kubernetes-releases/{version}', { params: { path: { version }, header }, body });

export function KubernetesReleases() {
  const minors = useQuery(kubernetesReleasesQuery);
  const refused = useRefusals(PLATFORM)('release', 'write');
  const rule = (
    <p>Clusters that follow a minor version are upgraded to its newest release that is not withdrawn.</p>
  );
  return (
    <Section
      title="Kubernetes patch releases"
      aside={
        <ConfirmButton
          look="section"
          text="Add release…"
          refused={refused}
          title="Add a Kubernetes release"
          label="Add"
          initial={{ version: '' }}
          act={({ values }) => put(values.version.trim(), {}, ADD_ONLY)}
        >
          {({ field }) => (
            <>
              {rule}
              <TextInput required label="Version" placeholder="1.36.9" {...field('version')} />
            </>
          )}
        </ConfirmButton>
      }
    >
      <ListTable
        query={minors}
        empty={<Empty title="No releases found" />}
        idOf={({ minor }) => minor}
        cells={{
          Kubernetes: ({ minor }) => minor,
          'Clusters that follow it get': ({ latest, releases }) => (
            <>
              {latest ?? 'nothing'}
              {releases.map(
                ({ version, withdrawn }) =>
                  withdrawn !== null && <Note key={version}>{`${version} is withdrawn: ${withdrawn}`}</Note>,
              )}
            </>
          ),
          'Support until': ({ supportEndsOn }) => supportEndsOn ?? 'unknown',
        }}
        actions={({ latest, releases }) => (
          <>
            {releases
              .filter(({ withdrawn }) => withdrawn !== null)
              .map(({ version }) => (
                <RequestButton key={version} look="row" refused={refused} act={() => put(version, {})}>
                  Restore {version}
                </RequestButton>
              ))}
            {latest !== null && (
              <ConfirmButton
                key={latest}
                look="row"
                text={`Withdraw ${latest}…`}
                refused={refused}
                title={`Withdraw Kubernetes ${latest}`}
                label="Withdraw"
                needsReason
                act={({ reason }) => put(latest, { withdrawn: reason })}
              >
                <p>
                  Blocks new clusters with this version and upgrades to it. An upgrade that is under way goes
                  on.
                </p>
                {rule}
              </ConfirmButton>
            )}
          </>
        )}
      />
    </Section>
  );
}
