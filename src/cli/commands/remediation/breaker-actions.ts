import { printText } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import { renderTable } from '../../output/render-table';
import type { Session } from '../session';
import type { Result } from '../../api/routes';

type BreakerList = Result<'get', '/remediation-breakers'>;

const tableOf = ({ breakers }: BreakerList, now: number): string =>
  renderTable(breakers, [
    { title: 'SCOPE', cell: ({ scope }) => scope },
    {
      title: 'FAILING MACHINES',
      cell: (b) =>
        `${b.failingMachines} of ${b.machines}${b.recoveredAt === null ? '' : ' (below the threshold)'}`,
    },
    { title: 'CLUSTERS', cell: ({ failingClusters }) => String(failingClusters) },
    { title: 'AGE', cell: ({ openedAt }) => relativeAge(openedAt, now) },
    { title: 'ID', cell: ({ id }) => id },
  ]);

export async function list(session: Session): Promise<void> {
  await printText(session, await session.api.get('/remediation-breakers'), 'platform/breakers', (open) =>
    open.breakers.length === 0
      ? 'No circuit breaker is open.\n'
      : `Automatic remediation is paused for:\n${tableOf(open, session.now)}`,
  );
}

export async function release(
  session: Session,
  { reason, id }: { readonly reason: string; readonly id?: string },
): Promise<void> {
  const released = await session.api.post('/remediation-breakers:release', { body: { reason, id } });
  await printText(session, released, 'platform/breakers', ({ breakers }) =>
    breakers.length === 0
      ? 'No open circuit breaker matched. See: quorate platform breakers\n'
      : `Released:\n${tableOf(released, session.now)}`,
  );
}
