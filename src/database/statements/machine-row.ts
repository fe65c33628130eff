import { breakerIdsOf } from '../../domain/remediation/remediation-breaker';
import type { ConfigChange } from '../../domain/machines/config-change';
import { isGone, type Presence } from '../../domain/machines/machine-presence';
import type { InstallFailure } from '../../domain/link/install-failure';
import type { Rejoin } from '../../domain/machines/installation';
import type { InstallerRun } from '../../domain/machines/installer-run';
import type { Repair } from '../../domain/machines/repair';
import type {
  ConfigRejection,
  ImageReplacement,
  SentUpgrade,
  UpgradeReplacement,
} from '../../domain/planner/model/machine-view';
import type { MachinePower, PowerAction, PowerState } from '../../domain/providers/power';
import type { MachineShape } from '../../domain/sizes/size-tiers';
import type { MachineRow } from '../../reconcile/cluster/cluster-rows';
import { hasDataDisk } from './has-data-disk';
import { kubernetesFrom } from './machine-kubernetes-statements';
import type { ClusterRecords } from './read-cluster-records';
import { drainFrom, given, historyFrom, removalFrom, resetAttemptsFrom } from './json-columns';

type MachineRecord = ClusterRecords['machines'][number];

export function machineOf(
  m: MachineRecord,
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
    destroyed: request?.phase === 'Deprovisioned' || undefined,
    unlisted: m.goneAt !== null || undefined,
    power: request !== undefined && canAsk ? powerOf(request) : undefined,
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
    requestId: m.requestId ?? undefined,
    failureDomain: m.failureDomain ?? undefined,
    hasDataDisk: hasDataDisk(request) || undefined,
    ...requestedOf(request),
    ...probesOf(m),
    ...configOf(m),
    ...upgradesOf(m),
    linked: m.linkAddress !== null || undefined,
    ...installationOf(m, request, m.tenantId !== cluster.tenantId),
    remediationPaused: breakers.some(({ id }) => breakerIds.includes(id)) || undefined,
    firstSeenAt: m.firstSeenAt,
    repair: m.repair === null ? undefined : (withAt(m.repair) as Repair),
    ...removalOf(m),
  };
}

function requestedOf(
  request: { readonly spec: unknown } | undefined,
): Pick<MachineRow, 'memoryBytes' | 'requestedSchematic'> {
  const { shape, schematicId } = (request?.spec ?? {}) as { shape?: MachineShape; schematicId?: string };
  return {
    memoryBytes: shape?.memoryBytes,
    ...(schematicId !== undefined && { requestedSchematic: schematicId }),
  };
}

const configOf = (
  m: MachineRecord,
): Pick<
  MachineRow,
  'configHash' | 'configAppliedAt' | 'awaitedTalos' | 'configRejection' | 'configChange'
> => ({
  configHash: m.configHash ?? undefined,
  configAppliedAt: m.configAppliedAt ?? undefined,
  awaitedTalos: m.awaitedTalos ?? undefined,
  configRejection: m.configRejection === null ? undefined : (withAt(m.configRejection) as ConfigRejection),
  configChange: m.configChange === null ? undefined : (withSentAt(m.configChange) as ConfigChange),
});

const upgradesOf = (
  m: MachineRecord,
): Pick<
  MachineRow,
  'upgrade' | 'upgradeReplacement' | 'installerRun' | 'imageReplacement' | 'kubernetes'
> => ({
  upgrade: m.upgrade === null ? undefined : (withSentAt(m.upgrade) as SentUpgrade),
  upgradeReplacement:
    m.upgradeReplacement === null ? undefined : (withAt(m.upgradeReplacement) as UpgradeReplacement),
  installerRun: m.installerRun === null ? undefined : installerRunFrom(m.installerRun),
  imageReplacement:
    m.imageReplacement === null ? undefined : (withAt(m.imageReplacement) as ImageReplacement),
  kubernetes: m.kubernetes === null ? undefined : kubernetesFrom(m.kubernetes),
});

const removalOf = (
  m: MachineRecord,
): Pick<MachineRow, 'removal' | 'drain' | 'resetSentAt' | 'resetAttempts'> => ({
  removal: m.removal === null ? undefined : removalFrom(m.removal),
  drain: m.drain === null ? undefined : drainFrom(m.drain),
  resetSentAt: m.resetSentAt ?? undefined,
  resetAttempts: m.resetAttempts === null ? undefined : resetAttemptsFrom(m.resetAttempts),
});

const probesOf = (m: MachineRecord): Pick<MachineRow, 'facts' | 'factsAt' | 'eventAt'> => ({
  facts: m.factsAt === null ? undefined : (m.facts as unknown as MachineRow['facts']),
  factsAt: m.factsAt ?? undefined,
  eventAt: m.eventAt ?? undefined,
});

function installationOf(
  { installFailure }: MachineRecord,
  request: ClusterRecords['requests'][number] | undefined,
  ofPlatform: boolean,
): Pick<MachineRow, 'installFailure' | 'rejoin'> {
  return {
    installFailure:
      installFailure === null ? undefined : { ...(withAt(installFailure) as InstallFailure), ofPlatform },
    rejoin: request?.canRejoin === true ? rejoinOf(request) : undefined,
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

function installerRunFrom(stored: unknown): InstallerRun {
  const run = stored as Omit<InstallerRun, 'startedAt'> & { startedAt: string };
  return { ...run, startedAt: new Date(run.startedAt) };
}

function withAt(stored: unknown): { readonly at: Date } {
  const { at, ...rest } = stored as { at: string };
  return { ...rest, at: new Date(at) };
}

function withSentAt(stored: unknown): { readonly sentAt: Date } {
  const { sentAt, ...rest } = stored as { sentAt: string };
  return { ...rest, sentAt: new Date(sentAt) };
}
