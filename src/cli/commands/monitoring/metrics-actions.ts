import type { ClusterMetrics, FleetMetrics } from '../../api/api-types';
import { type ListShape, printList, printOne, type Shape } from '../../output/print-result';
import type { Terminal } from '../../terminal/terminal';
import { clusterPath } from '../clusters/cluster-path';
import { openSession, type SessionFlags } from '../session';
import { exactPercent, metricsText, milliseconds, percent } from './metrics-text';

const CLUSTER: Shape<ClusterMetrics> = { noun: 'cluster', name: (one) => one.cluster, columns: [] };

const FLEET: ListShape<FleetMetrics> = {
  noun: 'cluster',
  name: (one) => `${one.tenant}/${one.cluster}`,
  none: 'No managed control planes.',
  columns: [
    { title: 'CLUSTER', cell: (one) => `${one.tenant}/${one.cluster}` },
    { title: 'SIZE', cell: (one) => one.size },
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
  terminal: Terminal,
  name: string,
  flags: SessionFlags & { readonly range: string },
): Promise<void> {
  const session = await openSession(terminal, flags);
  const { range } = flags;
  const metrics = await session.api.get<ClusterMetrics>(clusterPath(session, name, '/metrics'), {
    query: { range },
  });
  await printOne(terminal, session.format, metrics, CLUSTER, (one) => metricsText(one, range));
}

export async function fleet(
  terminal: Terminal,
  flags: SessionFlags & { readonly limit: string },
): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  const { items } = await api.get<{ items: FleetMetrics[] }>('fleet/metrics', {
    query: { limit: flags.limit },
  });
  await printList(terminal, format, items, FLEET);
}
