import { printList, printText, type ListShape } from '../../output/print-result';
import { duration, relativeAge } from '../../output/relative-age';
import { type Session, limitFlag } from '../session';
import type { Fleet, FleetCluster, FleetOperation, FleetAgent, LoggedMachine } from '../../api/api-types';
import { versionText } from '../../output/shapes';
import { healthCell, incidentOf, workersCell } from '../../output/verdict-text';
import { displayLabel } from '../../../domain/shared/display-labels';

const took = (seconds: number | null): string => (seconds === null ? '-' : duration(seconds * 1000));

/** The CLI's names for two of the API's signals. It accepts both. */
const SIGNAL_NAMES = new Map([
  ['inquorate', 'quorum-unconfirmed'],
  ['in-pass', 'reconciling'],
]);
/** `quorum-lost` is an earlier name. The signal also covers an etcd whose state is unknown. */
const SIGNAL_FLAGS: readonly (readonly [string, string])[] = [...SIGNAL_NAMES, ['inquorate', 'quorum-lost']];
const nameOfSignal = (signal: string): string => SIGNAL_NAMES.get(signal) ?? signal;

function versionLines(clusters: Fleet['clusters']): string[] {
  const text = (shares: Fleet['clusters']['states']): string =>
    shares.map(({ value, count }) => `${value} (${count})`).join(', ');
  return clusters.runningTalosVersions.length === 0
    ? []
    : [
        'Versions, with their number of clusters',
        `  Talos: running ${text(clusters.runningTalosVersions)}; wanted ${text(clusters.talosVersions)}`,
        `  Kubernetes: running ${text(clusters.runningKubernetesVersions)}; wanted ${text(clusters.kubernetesVersions)}`,
      ];
}

function fleetText({ clusters, waits, signals, syncs }: Fleet, now: number): string {
  const counted = ({ value, count, since }: Fleet['waits'][number]): string =>
    `  ${value}: ${count}, for ${relativeAge(since, now)}`;
  const lines = [
    `${clusters.total === 1 ? '1 cluster' : `${clusters.total} clusters`}: ${clusters.verdicts.map(({ value, count }) => `${count} ${displayLabel(value)}`).join(', ') || 'none'}`,
    ...(waits.length === 0 ? ['No clusters are waiting'] : ['Wait reasons', ...waits.map(counted)]),
    ...(signals.length === 0
      ? []
      : [
          'Signals (quorate fleet clusters --signal NAME)',
          ...signals.map((one) => counted({ ...one, value: nameOfSignal(one.value) })),
        ]),
    ...versionLines(clusters),
    ...(syncs.length === 0 ? [] : ['Time to Ready (last 24 hours)']),
    ...syncs.map(
      (s) =>
        `  ${s.kind}: p50 ${took(s.p50Seconds)}, p95 ${took(s.p95Seconds)}; ${s.succeeded} succeeded, ${s.failed} failed`,
    ),
  ];
  return `${lines.join('\n')}\n`;
}

export async function status(session: Session): Promise<void> {
  await printText(session, await session.api.get('/fleet'), 'fleet/installation', (fleet) =>
    fleetText(fleet, session.now),
  );
}

const placementCell = ({ placements }: FleetCluster): string =>
  [
    ...new Set(
      placements.map(({ provider, failureDomain }) => [provider, failureDomain ?? []].flat().join('/')),
    ),
  ].join(', ');

const clusterShape = (now: number): ListShape<FleetCluster> => ({
  noun: 'cluster',
  name: (c) => `${c.tenant}/${c.name}`,
  none: 'No matching clusters.',
  columns: [
    { title: 'CLUSTER', cell: (c) => `${c.tenant}/${c.name}` },
    { title: 'HEALTH', cell: (c) => `${healthCell(c)}${c.halted ? ' (halted)' : ''}` },
    { title: 'STATE', cell: (c) => c.state, wide: true },
    { title: 'WAITING FOR', cell: (c) => c.waitsFor },
    { title: 'SINCE', cell: (c) => relativeAge(incidentOf(c)?.since ?? c.waitsSince, now) },
    { title: 'LAST RECONCILE', cell: (c) => relativeAge(c.passedAt, now), wide: true },
    { title: 'SIGNALS', cell: (c) => c.signals.map(nameOfSignal).join(', ') },
    { title: 'WORKERS', cell: workersCell },
    { title: 'TALOS', cell: (c) => versionText(c, 'talos'), wide: true },
    { title: 'KUBERNETES', cell: (c) => versionText(c, 'kubernetes'), wide: true },
    { title: 'SIZE', cell: (c) => c.size, wide: true },
    { title: 'PLACEMENT', cell: placementCell, wide: true },
    { title: 'MESSAGE', cell: (c) => incidentOf(c)?.message ?? c.message },
  ],
});

interface ClusterFlags {
  readonly selector?: string;
  readonly signal?: string;
  readonly needsAttention?: boolean;
  readonly state?: string;
  readonly health?: string;
  readonly waitsFor?: string;
  readonly search?: string;
  readonly provider?: string;
  readonly failureDomain?: string;
  readonly talos?: string;
  readonly kubernetes?: string;
  readonly order: string;
}

export async function clusters(session: Session, flags: ClusterFlags): Promise<void> {
  const { state, waitsFor, search, provider, failureDomain, order } = flags;
  const signal = SIGNAL_FLAGS.find(([, name]) => name === flags.signal)?.[0] ?? flags.signal;
  const found = await session.api.list('/fleet/clusters', {
    query: {
      signal,
      state,
      verdict: flags.health,
      labelSelector: flags.selector,
      waitsFor,
      search,
      provider,
      failureDomain,
      runningTalosVersion: flags.talos,
      runningKubernetesVersion: flags.kubernetes,
      order,
      needsAttention: flags.needsAttention === true ? 'true' : undefined,
    },
  });
  await printList(session, found, clusterShape(session.now));
}

const operationShape = (now: number): ListShape<FleetOperation> => ({
  noun: 'operation',
  name: (o) => o.id,
  none: 'No operations ended in the last 24 hours.',
  columns: [
    { title: 'DURATION', cell: (o) => took(o.seconds) },
    { title: 'KIND', cell: (o) => o.kind },
    { title: 'CLUSTER', cell: (o) => `${o.tenant}/${o.cluster ?? ''}` },
    { title: 'STATE', cell: (o) => o.state },
    { title: 'ENDED', cell: (o) => relativeAge(o.finishedAt, now) },
    { title: 'MESSAGE', cell: (o) => o.message },
  ],
});

export async function operations(
  session: Session,
  { kind, limit }: { readonly kind?: string; readonly limit: string },
): Promise<void> {
  const found = await session.api.list('/fleet/operations', {
    query: { kind },
    ...limitFlag(session, { limit }),
  });
  await printList(session, found, operationShape(session.now));
}

const agentShape = (now: number): ListShape<FleetAgent> => ({
  noun: 'agent',
  name: (a) => a.name,
  none: 'No agents registered.',
  columns: [
    { title: 'PROVIDER', cell: (a) => a.provider },
    { title: 'AGENT', cell: (a) => a.name },
    { title: 'HEALTH', cell: (a) => displayLabel(a.health) },
    { title: 'LAST HEARTBEAT', cell: (a) => relativeAge(a.lastHeartbeatAt, now) },
    { title: 'VERSION', cell: (a) => a.softwareVersion },
    { title: 'LEASES', cell: (a) => a.leases },
  ],
});

export async function agents(session: Session): Promise<void> {
  await printList(session, await session.api.list('/fleet/agents'), agentShape(session.now));
}

const loggedMachineShape = (now: number): ListShape<LoggedMachine> => ({
  noun: 'machine',
  name: (m) => m.name,
  none: 'No kernel logs. Only machines that connect by SideroLink send one.',
  columns: [
    { title: 'MACHINE', cell: (m) => m.name },
    { title: 'TENANT', cell: (m) => m.tenant ?? '-' },
    { title: 'CLUSTER', cell: (m) => m.cluster ?? '-' },
    { title: 'REMOVED', cell: (m) => (m.removedAt === null ? '-' : relativeAge(m.removedAt, now)) },
  ],
});

export async function kernelLogs(
  session: Session,
  { cluster }: { readonly cluster?: string },
): Promise<void> {
  const found = await session.api.list('/fleet/kernel-logs', { query: { cluster } });
  await printList(session, found, loggedMachineShape(session.now));
}

export async function kernelLog(session: Session, machine: string): Promise<void> {
  const log = await session.api.get('/fleet/kernel-logs/{machine}', { machine });
  await printText(session, log, `machine/${machine}`, ({ text }) => text);
}
