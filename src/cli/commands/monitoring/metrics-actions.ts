import type { FleetMetrics } from '../../api/api-types';
import { printList, printText, type ListShape } from '../../output/print-result';
import type { Session } from '../session';
import { exactPercent, metricsText, milliseconds, percent } from './metrics-text';
import { healthCell, healthLines } from '../../output/verdict-text';

const FLEET: ListShape<FleetMetrics> = {
  noun: 'cluster',
  name: (one) => `${one.tenant}/${one.cluster}`,
  none: 'No managed control planes.',
  columns: [
    { title: 'CLUSTER', cell: (one) => `${one.tenant}/${one.cluster}` },
    { title: 'SIZE', cell: (one) => one.size },
    { title: 'HEALTH', cell: healthCell },
    { title: 'CONCERN', cell: (one) => one.concern },
    { title: 'UP 24H', cell: (one) => exactPercent(one.availability) },
    { title: 'P99', cell: (one) => milliseconds(one.current.latencyP99Seconds) },
    { title: 'ETCD QUOTA', cell: (one) => percent(one.current.etcdQuotaRatio) },
    { title: 'CPU', cell: (one) => percent(one.current.cpuRatio) },
    { title: 'MEMORY', cell: (one) => percent(one.current.memoryRatio) },
    { title: 'DISK', cell: (one) => percent(one.current.diskRatio) },
  ],
};

export async function cluster(
  session: Session,
  name: string,
  flags: { readonly range: string },
): Promise<void> {
  const { range } = flags;
  const metrics = await session.api.get('clusters/{cluster}/metrics', { cluster: name, query: { range } });
  await printText(session, metrics, `cluster/${metrics.cluster}`, (one) =>
    [...healthLines(one, name, session.now), metricsText(one, range)].join('\n'),
  );
}

export async function fleet(session: Session, flags: { readonly limit: string }): Promise<void> {
  const { items } = await session.api.get('/fleet/metrics', { query: { limit: flags.limit } });
  await printList(session, items, FLEET);
}
