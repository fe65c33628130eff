/** Closes a failure domain to new machines, or reopens it, for the chosen providers that have it. */
import { Checkbox, Group } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api, unwrap, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ReadState } from '../../ui/known';
import { displayLabel, grouped, sentence } from '../../ui/format';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { DRY_RUN } from '../../ui/forms/dry-run';
import { useBlocking } from '../../ui/forms/use-blocking';
import { Note, PlainTable } from '../../ui/lists/plain-table';
import { Notice } from '../../ui/notice';
import { State } from '../../ui/state';
import classes from '../moves/provider-preview.module.css';

const CLOSE = '/api/v1/fleet/failure-domains:close';

interface Props {
  readonly failureDomain: string;
  readonly isClosed: boolean;
  /** The page's provider, and those that share the host and have it in the same state. */
  readonly providers: string[];
}

export function ClosureButton({ failureDomain, isClosed, providers: all }: Props) {
  const refused = useRefusals(PLATFORM)('placement', 'update');
  const label = isClosed ? 'Reopen' : 'Close';
  return (
    <ConfirmButton
      look="row"
      refused={refused}
      title={`${label} the failure domain ${failureDomain}`}
      text={`${label}…`}
      label={`${label} ${failureDomain}`}
      isWide={!isClosed}
      needsReason={!isClosed && 'private'}
      initial={{ providers: all }}
      isBlocked={({ providers }) => providers.length === 0}
      act={({ values: { providers }, reason }) =>
        isClosed
          ? api.POST('/api/v1/fleet/failure-domains:reopen', { body: { failureDomain, providers } })
          : api.POST(CLOSE, { body: { failureDomain, providers, reason } })
      }
    >
      {({ field, values: { providers } }) => (
        <>
          <p>
            {isClosed
              ? 'New machines can be placed there again. No machine moves back.'
              : 'No new machine is placed there, not even for a repair. Its machines keep running.'}
          </p>
          {all.length > 1 && (
            <Checkbox.Group label="Providers" {...field('providers')}>
              <Group mt="xs">
                {all.map((name) => (
                  <Checkbox key={name} value={name} label={name} />
                ))}
              </Group>
            </Checkbox.Group>
          )}
          {!isClosed && providers.length > 0 && (
            <Preview failureDomain={failureDomain} providers={providers} />
          )}
        </>
      )}
    </ConfirmButton>
  );
}

function Preview(target: Omit<Props, 'isClosed'>) {
  const { data, error, refetch } = useQuery({
    queryKey: ['DryRun', 'FailureDomain', target],
    queryFn: ({ signal }) =>
      unwrap(
        api.POST(CLOSE, { params: { query: DRY_RUN.query }, body: { ...DRY_RUN.body, ...target }, signal }),
      ),
    gcTime: 0,
    retry: false,
  });
  useBlocking(data === undefined);
  if (data === undefined) {
    return <ReadState of={{ data, error, refetch }} rows={2} />;
  }
  const { summary, warnings, clusters } = data;
  return (
    <>
      <Notice tone={warnings.length > 0 ? 'warn' : 'idle'}>
        <strong>{summary}</strong>
        {warnings.map((warning) => (
          <p key={warning}>{warning}</p>
        ))}
      </Notice>
      {clusters.length > 0 && <Clusters clusters={clusters} />}
    </>
  );
}

const Clusters = ({ clusters }: Pick<Schemas['FailureDomainPreview'], 'clusters'>) => (
  <div className={classes.clusters} role="region" aria-label="Affected clusters" tabIndex={0}>
    <PlainTable
      rows={clusters}
      idOf={({ cluster, role }) => `${cluster} ${role}`}
      cells={{
        Cluster: ({ cluster, role }) => (
          <>
            {cluster}
            <Note>{displayLabel(role)}</Note>
          </>
        ),
        Machines: ({ machines }) => grouped(machines),
        'During a reboot': ({ isOutage, message }) => (
          <>
            <State state={isOutage ? 'Outage' : 'Degraded'} tone={isOutage ? 'bad' : 'warn'} />
            <Note>{sentence(message)}</Note>
          </>
        ),
      }}
    />
  </div>
);
