import type { Jobs } from '../../api/api-types';
import { printText } from '../../output/print-result';
import { duration, relativeAge } from '../../output/relative-age';
import { renderTable, type Column } from '../../output/render-table';
import type { Session } from '../session';

type Runs = Pick<Jobs['jobs'][number], 'lastRunAt' | 'lastFailure'>;

const runColumns = (now: number): Column<Runs>[] => [
  { title: 'LAST RUN', cell: ({ lastRunAt }) => lastRunAt && `${relativeAge(lastRunAt, now)} ago` },
  {
    title: 'LAST FAILURE',
    cell: ({ lastFailure: failure }) => failure && `${relativeAge(failure.at, now)} ago: ${failure.message}`,
  },
];

function jobsText({ problem, queues, jobs }: Jobs, now: number): string {
  const tables = [
    renderTable<Jobs['queues'][number]>(queues, [
      { title: 'QUEUE', cell: ({ name }) => name },
      { title: 'WAITING', cell: ({ backlog }) => backlog?.waiting ?? 'unknown' },
      { title: 'ACTIVE', cell: ({ backlog }) => backlog?.active ?? 'unknown' },
      { title: 'DELAYED', cell: ({ backlog }) => backlog?.delayed ?? 'unknown' },
      ...runColumns(now),
    ]),
    jobs.length === 0 && problem === null
      ? 'No periodic job is scheduled. Start a process with the worker role.\n'
      : renderTable<Jobs['jobs'][number]>(jobs, [
          { title: 'JOB', cell: ({ name }) => name },
          { title: 'STATE', cell: ({ state }) => state },
          { title: 'EVERY', cell: ({ intervalSeconds: every }) => every && duration(every * 1000) },
          ...runColumns(now),
        ]),
  ];
  return [...(problem === null ? [] : [`The queues could not be read: ${problem}\n`]), ...tables].join('\n');
}

export async function list(session: Session): Promise<void> {
  await printText(session, await session.api.get('/installation/jobs'), 'platform/jobs', (all) =>
    jobsText(all, session.now),
  );
}
