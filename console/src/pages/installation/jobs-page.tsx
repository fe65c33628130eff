/** The workers' BullMQ queues and periodic jobs. */
import { useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import type { Schemas } from '../../api/client';
import { jobsQuery } from '../../api/fleet';
import { Known } from '../../ui/known';
import { grouped, labelOfField } from '../../ui/format';
import { Note, PlainTable } from '../../ui/lists/plain-table';
import { Notice } from '../../ui/notice';
import { Empty, Page, Section } from '../../ui/page';
import { State, type Tone } from '../../ui/state';
import { Age, formatDuration } from '../../ui/time';

type Job = Schemas['PeriodicJob'];
type Runs = Pick<Job, 'lastRunAt' | 'lastFailure'>;

const TONES: Readonly<Record<Job['state'], Tone>> = {
  OK: 'ok',
  Failing: 'bad',
  Overdue: 'warn',
  Unknown: 'idle',
};

const RUNS = {
  'Last run': ({ lastRunAt }: Runs) => (lastRunAt === null ? 'None recorded' : <Age at={lastRunAt} ago />),
  'Last failure': ({ lastFailure }: Runs) =>
    lastFailure === null ? (
      '–'
    ) : (
      <>
        <Age at={lastFailure.at} ago />
        <Note>{lastFailure.message}</Note>
      </>
    ),
};

const countOf =
  (state: 'waiting' | 'active' | 'delayed') =>
  ({ backlog }: Schemas['Queue']): string =>
    backlog === null ? 'Unknown' : grouped(backlog[state]);

export function JobsPage() {
  const { data, error, refetch } = useQuery(jobsQuery);
  return (
    <Page
      title="Queues and jobs"
      back={<Link to="/platform/installation">Platform</Link>}
      lead="The workers’ BullMQ queues and periodic jobs"
    >
      <Known of={{ data, error, refetch }} rows={6}>
        {(known) => <Jobs {...known} />}
      </Known>
    </Page>
  );
}

const Jobs = ({ problem, queues, jobs }: Schemas['Jobs']) => (
  <>
    {problem !== null && <Notice tone="bad">The queues could not be read: {problem}</Notice>}
    <Section title="Queues">
      <PlainTable
        rows={queues}
        idOf={({ name }) => name}
        cells={{
          Queue: ({ name }) => name,
          Waiting: countOf('waiting'),
          Active: countOf('active'),
          Delayed: countOf('delayed'),
          ...RUNS,
        }}
      />
    </Section>
    <Section title="Periodic jobs">
      {jobs.length === 0 && problem === null ? (
        <Empty title="No job is scheduled">Start a process with the worker role.</Empty>
      ) : (
        <PlainTable
          rows={jobs}
          idOf={({ name }) => name}
          cells={{
            Job: ({ name }) => labelOfField(name),
            State: ({ state }) => <State state={state} tone={TONES[state]} />,
            Every: ({ intervalSeconds }) =>
              intervalSeconds === null ? 'Unknown' : formatDuration(intervalSeconds * 1000),
            ...RUNS,
          }}
        />
      )}
    </Section>
  </>
);
