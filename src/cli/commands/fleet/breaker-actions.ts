import { printOne, type Shape } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import { renderTable } from '../../output/render-table';
import type { Terminal } from '../../terminal/terminal';
import { openSession, type SessionFlags } from '../session';

interface BreakerList {
  readonly breakers: readonly {
    readonly id: string;
    readonly scope: string;
    readonly machines: number;
    readonly failingMachines: number;
    readonly failingClusters: number;
    readonly openedAt: string;
    readonly recoveredAt: string | null;
  }[];
}

const SHAPE: Shape<BreakerList> = { noun: 'platform', name: () => 'breakers', columns: [] };

const tableOf = ({ breakers }: BreakerList, now: number): string =>
  renderTable(breakers, [
    { title: 'SCOPE', cell: ({ scope }) => scope },
    {
      title: 'FAILING MACHINES',
      cell: (b) => `${b.failingMachines} of ${b.machines}${b.recoveredAt === null ? '' : ' (recovering)'}`,
    },
    { title: 'CLUSTERS', cell: ({ failingClusters }) => String(failingClusters) },
    { title: 'AGE', cell: ({ openedAt }) => relativeAge(openedAt, now) },
    { title: 'ID', cell: ({ id }) => id },
  ]);

export async function list(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  await printOne(terminal, format, await api.get<BreakerList>('remediation-breakers'), SHAPE, (open) =>
    open.breakers.length === 0
      ? 'No circuit breaker is open.\n'
      : `Automatic remediation is paused for:\n${tableOf(open, now)}`,
  );
}

export async function release(
  terminal: Terminal,
  { reason, id, ...flags }: SessionFlags & { readonly reason: string; readonly id?: string },
): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  const released = await api.post<BreakerList>('remediation-breakers:release', { reason, id });
  await printOne(terminal, format, released, SHAPE, ({ breakers }) =>
    breakers.length === 0
      ? 'No open circuit breaker matched. See: quorate platform breakers\n'
      : `Released:\n${tableOf(released, now)}`,
  );
}
