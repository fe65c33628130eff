import { breakerIdsOf } from '../../domain/remediation/remediation-breaker';
import type { ConfigChange } from '../../domain/machines/config-change';
import { isGone, type Presence } from '../../domain/machines/machine-presence';
import type { InstallFailure } from '../../domain/link/install-failure';
import type { Rejoin } from '../../domain/machines/installation';
import type { Repair } from '../../domain/machines/repair';
import type {
  ConfigRejection,
  ImageReplacement,
  SentUpgrade,
} from '../../domain/planner/model/cluster-snapshot';
import type { MachinePower, PowerAction, PowerState } from '../../domain/providers/power';
import type { MachineRow } from '../../reconcile/cluster/cluster-rows';
import { hasDataDisk } from './has-data-disk';
import { kubernetesFrom } from './machine-kubernetes-statements';
import type { ClusterRecords } from './read-cluster-records';
import { drainFrom, given, historyFrom, removalFrom, resetAttemptsFrom } from './json-columns';

export function machineOf(
  m: ClusterRecords['machines'][number],
  { cluster, requests, providers, breakers }: ClusterRecords,
): MachineRow {
  const request = requests.find((r) => r.id === m.requestId);
  // After a platform restore, a cluster sends no requests to providers until an operator releases it.
  // The machines of a lost site are not powered on: an operator may have turned them off.
  const canAsk =
    cluster.recovery === null && providers.some((p) => p.id === m.providerId && p.supportsPower && !p.loss);
  const breakerIds = m.providerId === null ? [] : breakerIdsOf({ ...m, providerId: m.providerId });
  const presence: Presence = {
    history: historyFrom(m.history),
    ...(request?.phase === 'Deprovisioned' && { destroyed: true }),
    ...(m.goneAt !== null && { unlisted: true }),
    ...(request !== undefined && canAsk && { power: powerOf(request) }),
  };
  return {
    ...presence,
    id: m.id,
    tenantId: m.tenantId,
    setId: m.machineSetId ?? '',
    hostname: m.hostname ?? request?.name ?? m.id,
    gone: isGone(presence),
    talosEndpoint: m.talosEndpoint,
    kubernetesEndpoint: m.kubernetesEndpoint,
    addresses: m.addresses as string[],
    ...given('requestId', m.requestId),
    ...given('failureDomain', m.failureDomain),
    ...given('hasDataDisk', hasDataDisk(request) ? (true as const) : null),
    ...(m.factsAt !== null && {
      facts: m.facts as unknown as NonNullable<MachineRow['facts']>,
      factsAt: m.factsAt,
    }),
    ...given('configHash', m.configHash),
    ...given('configAppliedAt', m.configAppliedAt),
    ...given('resetSentAt', m.resetSentAt),
    ...(m.resetAttempts !== null && { resetAttempts: resetAttemptsFrom(m.resetAttempts) }),
    ...(m.upgrade !== null && { upgrade: withSentAt(m.upgrade) as SentUpgrade }),
    ...(m.imageReplacement !== null && { imageReplacement: withAt(m.imageReplacement) as ImageReplacement }),
    ...(m.kubernetes !== null && { kubernetes: kubernetesFrom(m.kubernetes) }),
    ...(m.configRejection !== null && { configRejection: withAt(m.configRejection) as ConfigRejection }),
    ...(m.configChange !== null && { configChange: withSentAt(m.configChange) as ConfigChange }),
    ...(m.linkAddress !== null && { linked: true }),
    ...installationOf(m, request, m.tenantId !== cluster.tenantId),
    ...given('eventAt', m.eventAt),
    ...(breakers.some(({ id }) => breakerIds.includes(id)) && { remediationPaused: true }),
    firstSeenAt: m.firstSeenAt,
    ...(m.repair !== null && { repair: withAt(m.repair) as Repair }),
    ...(m.removal !== null && { removal: removalFrom(m.removal) }),
    ...(m.drain !== null && { drain: drainFrom(m.drain) }),
  };
}

function installationOf(
  { installFailure }: ClusterRecords['machines'][number],
  request: ClusterRecords['requests'][number] | undefined,
  ofPlatform: boolean,
): Pick<MachineRow, 'installFailure' | 'rejoin'> {
  return {
    ...(installFailure !== null && {
      installFailure: { ...(withAt(installFailure) as InstallFailure), ofPlatform },
    }),
    ...(request?.canRejoin === true && { rejoin: rejoinOf(request) }),
  };
}

const rejoinOf = ({ lostJoinAt, rejoinAskedAt, phase }: ClusterRecords['requests'][number]): Rejoin => ({
  ...given('lostAt', lostJoinAt),
  ...given('askedAt', rejoinAskedAt),
  ...(phase !== 'Provisioned' && { isPending: true }),
});

const powerOf = ({
  powerAction,
  powerAskedAt,
  powerState,
  powerStateAt,
}: ClusterRecords['requests'][number]): MachinePower => ({
  ...given('askedAt', powerAskedAt),
  ...given('undelivered', powerAction as PowerAction | null),
  ...(powerStateAt !== null && { report: { state: powerState as PowerState, at: powerStateAt } }),
});

function withAt(stored: unknown): { readonly at: Date } {
  const { at, ...rest } = stored as { at: string };
  return { ...rest, at: new Date(at) };
}

function withSentAt(stored: unknown): { readonly sentAt: Date } {
  const { sentAt, ...rest } = stored as { sentAt: string };
  return { ...rest, sentAt: new Date(sentAt) };
}
