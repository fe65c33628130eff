import { breakerIdsOf } from '../../domain/remediation/remediation-breaker';
import { isGone, type Presence } from '../../domain/machines/machine-presence';
import { StoredInstallFailure } from '../../domain/link/install-failure';
import type { Rejoin } from '../../domain/machines/installation';
import type { MachinePower, PowerAction, PowerState } from '../../domain/providers/power';
import type { MachineShape } from '../../domain/sizes/size-tiers';
import type { MachineRow } from '../../reconcile/cluster/cluster-rows';
import { hasDataDisk } from './has-data-disk';
import type { ClusterRecords } from './read-cluster-records';
import { given, readColumn, readColumns, readNullable } from './json-columns';
import { MachineHistory } from '../../domain/machines/machine-history';
import { MACHINE_COLUMNS } from '../../domain/planner/model/stored/columns';
import { MachineKubernetes } from '../../domain/planner/model/stored/machine-upgrade';
import { MachineFacts } from '../../domain/machines/machine-facts';

type MachineRecord = ClusterRecords['machines'][number];

export function machineOf(
  m: MachineRecord,
  request: ClusterRecords['requests'][number] | undefined,
  { cluster, providers, breakers }: ClusterRecords,
): MachineRow {
  // After a platform restore, a cluster sends no requests to providers until an operator releases it.
  // The machines of a lost site are not powered on: an operator may have turned them off.
  const canAsk =
    cluster.recovery === null && providers.some((p) => p.id === m.providerId && p.supportsPower && !p.loss);
  const breakerIds = m.providerId === null ? [] : breakerIdsOf({ ...m, providerId: m.providerId });
  const presence: Presence = {
    history: readColumn(m, 'history', MachineHistory),
    destroyed: request?.phase === 'Deprovisioned' || undefined,
    unlisted: m.goneAt !== null || undefined,
    power: request !== undefined && canAsk ? powerOf(request) : undefined,
  };
  return {
    id: m.id,
    tenantId: m.tenantId,
    ...readColumns(m, MACHINE_COLUMNS),
    ...presence,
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
    awaitedTalos: m.awaitedTalos ?? undefined,
    kubernetes: readNullable(m, 'kubernetes', MachineKubernetes),
    linked: m.linkAddress !== null || undefined,
    ...installationOf(m, request, m.tenantId !== cluster.tenantId),
    remediationPaused: breakers.some(({ id }) => breakerIds.includes(id)) || undefined,
    firstSeenAt: m.firstSeenAt,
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

const probesOf = (m: MachineRecord): Pick<MachineRow, 'facts' | 'factsAt' | 'eventAt'> => ({
  facts: m.factsAt === null ? undefined : readColumn(m, 'facts', MachineFacts),
  factsAt: m.factsAt ?? undefined,
  eventAt: m.eventAt ?? undefined,
});

function installationOf(
  m: MachineRecord,
  request: ClusterRecords['requests'][number] | undefined,
  ofPlatform: boolean,
): Pick<MachineRow, 'installFailure' | 'rejoin'> {
  const failure = readNullable(m, 'installFailure', StoredInstallFailure);
  return {
    installFailure: failure && { ...failure, ofPlatform },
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
