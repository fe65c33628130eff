import { queryOptions, useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { unwrap, api } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ReadState } from '../../ui/known';
import { Command } from '../../ui/copy';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { PlainTable } from '../../ui/lists/plain-table';
import { Notice } from '../../ui/notice';
import { Section } from '../../ui/page';
import { Age } from '../../ui/time';

const breakersQuery = (provider: string | undefined) =>
  queryOptions({
    queryKey: [PLATFORM, 'RemediationBreaker', provider],
    queryFn: ({ signal }) =>
      unwrap(
        api.GET('/api/v1/remediation-breakers', {
          params: { query: provider === undefined ? {} : { provider } },
          signal,
        }),
      ),
    refetchInterval: 10_000,
  });

/** The section is shown only while a circuit breaker is open. With `provider`, the breaker must cover that one. */
export function BreakersSection({ provider }: { provider?: string }) {
  const { data, error, refetch } = useQuery(breakersQuery(provider));
  const refused = useRefusals(PLATFORM);
  if (data === undefined || data.breakers.length === 0) {
    return <ReadState of={{ data, error, refetch }} rows={1} />;
  }
  return (
    <Section
      title="Automatic remediation is paused"
      aside={
        // The button releases every breaker, so it is only beside the whole list.
        provider !== undefined ? (
          <Link to="/platform">All circuit breakers</Link>
        ) : (
          <ConfirmButton
            look="section"
            text="Resume remediation…"
            refused={refused('remediation-breaker', 'release')}
            title="Resume automatic remediation"
            label="Resume"
            isDanger
            needsReason
            act={({ reason }) => api.POST('/api/v1/remediation-breakers:release', { body: { reason } })}
          >
            <p>
              The failing machines will be rebooted, power-cycled and replaced. Resume only if they are really
              broken. The last copy of a cluster&apos;s etcd data stays protected.
            </p>
            <Command>quorate platform release-breakers --reason WHY --tenant platform</Command>
          </ConfirmButton>
        )
      }
    >
      <Notice tone="bad">
        Many machines failed at once. Check the network and the provider. Remediation resumes 10 minutes after
        the failures fall below the threshold.
      </Notice>
      <PlainTable
        rows={data.breakers}
        idOf={({ id }) => id}
        cells={{
          Scope: ({ scope }) => scope,
          'Failing machines': ({ failingMachines, machines, recoveredAt }) =>
            `${failingMachines} of ${machines}${recoveredAt === null ? '' : ' (below the threshold)'}`,
          Clusters: ({ failingClusters }) => failingClusters,
          Opened: ({ openedAt }) => <Age at={openedAt} ago />,
        }}
      />
    </Section>
  );
}
