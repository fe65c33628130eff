import { roleText, clustersText } from '../../domain/shared/access-labels';
import { describeDetail } from '../../domain/shared/audit-labels';
import {
  attentionLabel,
  describeRunning,
  displayLabel,
  describeProblems,
} from '../../domain/shared/display-labels';
import type * as api from '../api/api-types';
import type { ListShape, Shape } from './print-result';
import { bytes, duration, relativeAge } from './relative-age';
import { labelsText } from './labels';
import { healthCell, workersCell } from './verdict-text';
import { expirySuffix } from './expiry-text';

const yesNo = (value: boolean): string => (value ? 'yes' : 'no');

function holdOf({ pause, conditions, attention }: api.Cluster): string {
  if (pause) {
    return ',Paused';
  }
  if (conditions.some(({ reason }) => reason === 'Paused')) {
    return ',UpgradePaused';
  }
  return attention ? `,${attentionLabel(attention)}` : '';
}

/** The running versions, and the minor version that the template follows. The fleet's lists have no `follows`. */
export function versionText(
  cluster: Pick<api.Cluster, 'talosVersion' | 'kubernetesVersion' | 'runningVersions'> &
    Partial<Pick<api.Cluster, 'follows'>>,
  part: 'talos' | 'kubernetes',
): string {
  const follows = cluster.follows?.[part];
  const target = cluster[`${part}Version`];
  return `${describeRunning(cluster.runningVersions[part], target)}${follows ? ` (follows v${follows})` : ''}`;
}

export const clusterShape = (now: number): ListShape<api.Cluster> => ({
  noun: 'cluster',
  name: (c) => c.name,
  none: 'No clusters. Create one: quorate cluster create NAME --recommended --wait',
  columns: [
    { title: 'NAME', cell: (c) => c.name },
    { title: 'HEALTH', cell: (c) => `${healthCell(c)}${holdOf(c)}` },
    { title: 'CONTROL PLANE', cell: (c) => (c.managed ? `managed ${c.size ?? ''}` : 'own machines') },
    { title: 'TALOS', cell: (c) => versionText(c, 'talos') },
    { title: 'KUBERNETES', cell: (c) => versionText(c, 'kubernetes') },
    { title: 'AGE', cell: (c) => `${relativeAge(c.createdAt, now)}${expirySuffix(c, now)}` },
    { title: 'STATE', cell: (c) => c.state, wide: true },
    { title: 'LAST BACKUP', cell: (c) => relativeAge(c.backup.newestAt, now), wide: true },
    { title: 'ENDPOINT', cell: (c) => c.endpoint, wide: true },
    { title: 'UNMET CONDITIONS', cell: (c) => notTrue(c.conditions), wide: true },
    { title: 'WORKERS', cell: workersCell },
    { title: 'LABELS', cell: (c) => labelsText(c.labels), wide: true },
  ],
});

const notTrue = (conditions: readonly api.Condition[]): string =>
  conditions
    .filter(({ status }) => status !== 'True')
    .map(({ type }) => type)
    .join(', ');

export const clusterMachineShape = (now: number): ListShape<api.ClusterMachine> => ({
  noun: 'machine',
  name: (m) => m.name,
  none: 'No machines yet.',
  columns: [
    { title: 'NAME', cell: (m) => m.name },
    { title: 'SET', cell: (m) => m.set },
    { title: 'STATE', cell: (m) => m.state },
    { title: 'READY', cell: (m) => yesNo(m.ready) },
    { title: 'TALOS', cell: (m) => m.talosVersion },
    { title: 'KUBERNETES', cell: (m) => m.kubernetesVersion },
    { title: 'AGE', cell: (m) => relativeAge(m.createdAt, now) },
    { title: 'PROTECTION', cell: (m) => m.marks.map((mark) => mark.kind).join(', ') },
    { title: 'ROLE', cell: (m) => m.role, wide: true },
    { title: 'MESSAGE', cell: (m) => m.message },
  ],
});

export const operationShape = (now: number): ListShape<api.Operation> => ({
  noun: 'operation',
  name: (o) => o.id,
  none: 'No operations.',
  columns: [
    { title: 'ID', cell: (o) => o.id },
    { title: 'KIND', cell: (o) => o.kind },
    { title: 'CLUSTER', cell: (o) => o.cluster },
    { title: 'STATE', cell: (o) => o.state },
    { title: 'AGE', cell: (o) => relativeAge(o.createdAt, now) },
    { title: 'ENDED', cell: (o) => relativeAge(o.finishedAt, now), wide: true },
    { title: 'MESSAGE', cell: (o) => o.error?.message ?? o.message },
  ],
});

export const eventShape = (now: number): ListShape<api.Event> => ({
  noun: 'event',
  name: (e) => e.id,
  none: 'No events.',
  columns: [
    { title: 'LAST', cell: (e) => relativeAge(e.lastAt, now) },
    { title: 'TYPE', cell: (e) => e.type },
    { title: 'REASON', cell: (e) => displayLabel(e.reason) },
    { title: 'CLUSTER', cell: (e) => e.cluster },
    { title: 'COUNT', cell: (e) => e.count },
    { title: 'MESSAGE', cell: (e) => e.message },
  ],
});

export const timelineShape = (now: number): ListShape<api.TimelineEntry> => ({
  noun: 'entry',
  name: (e) => e.id,
  none: 'No events.',
  columns: [
    { title: 'AGE', cell: (e) => relativeAge(e.at, now) },
    { title: 'KIND', cell: (e) => e.kind },
    { title: 'TYPE', cell: (e) => e.type },
    { title: 'REASON', cell: (e) => displayLabel(e.reason) },
    { title: 'COUNT', cell: (e) => e.count },
    { title: 'MESSAGE', cell: (e) => e.message },
  ],
});

export const backupShape = (now: number): ListShape<api.Backup> => ({
  noun: 'backup',
  name: (b) => b.id,
  none: 'No backups. Take one: quorate backup create CLUSTER --wait',
  columns: [
    { title: 'ID', cell: (b) => b.id },
    { title: 'CLUSTER', cell: (b) => (b.clusterDeleted ? `${b.cluster} (deleted)` : b.cluster) },
    { title: 'TAKEN', cell: (b) => relativeAge(b.takenAt, now) },
    { title: 'REASON', cell: (b) => b.reason },
    { title: 'RESTORABLE', cell: (b) => yesNo(b.verifiedAt !== null && b.broken === null) },
    {
      title: 'EXPIRES',
      cell: (b) => (b.expiresAt ? `in about ${duration(Date.parse(b.expiresAt) - now)}` : '-'),
    },
    { title: 'ABANDONED', cell: (b) => yesNo(b.abandoned), wide: true },
    { title: 'SIZE', cell: (b) => bytes(b.snapshotBytes), wide: true },
    { title: 'TALOS', cell: (b) => b.talosVersion, wide: true },
    { title: 'VERIFIED', cell: (b) => relativeAge(b.verifiedAt, now), wide: true },
  ],
});

export const stuckShape = (now: number): ListShape<api.StuckObject> => ({
  noun: 'stuck',
  name: (s) => s.name,
  none: 'No stuck resources.',
  columns: [
    { title: 'SINCE', cell: (s) => relativeAge(s.since, now) },
    {
      title: 'CLUSTER',
      cell: (s) =>
        ['tenant' in s && s.tenant, s.cluster].filter((part) => typeof part === 'string').join('/'),
    },
    { title: 'KIND', cell: (s) => s.kind },
    { title: 'NAME', cell: (s) => s.name },
    { title: 'WAITING FOR', cell: (s) => s.waitsFor },
    { title: 'MESSAGE', cell: (s) => s.message },
    { title: 'WHO ACTS', cell: (s) => s.actor },
    { title: 'ACTION', cell: (s) => s.action },
  ],
});

export const machineShape = (now: number): Shape<api.Machine> => ({
  noun: 'machine',
  name: (m) => m.id,

  columns: [
    { title: 'ID', cell: (m) => m.id },
    { title: 'HOSTNAME', cell: (m) => m.hostname },
    { title: 'PROVIDER', cell: (m) => m.provider },
    { title: 'CLUSTER', cell: (m) => m.cluster },
    { title: 'STATUS', cell: (m) => displayLabel(m.contact) },
    { title: 'STAGE', cell: (m) => m.stage },
    { title: 'TALOS', cell: (m) => m.talosVersion },
    { title: 'AGE', cell: (m) => relativeAge(m.firstSeenAt, now) },
    {
      title: 'LINK',
      cell: (m) => [m.link?.state, m.conflictAt && 'UUID conflict'].filter(Boolean).join(', '),
    },
    { title: 'CPUS', cell: (m) => m.hardware?.cpus },
    { title: 'MEMORY', cell: (m) => m.hardware && bytes(m.hardware.memoryBytes) },
    { title: 'LABELS', cell: (m) => labelsText(m.labels) },
    {
      title: 'DISKS',
      wide: true,
      cell: (m) => m.hardware?.disks.map((d) => `${d.path} ${bytes(d.sizeBytes)}`).join(', '),
    },
  ],
});

export const disksText = ({
  diskBytes,
  dataDiskBytes,
}: Pick<api.MachineClass, 'diskBytes' | 'dataDiskBytes'>): string =>
  dataDiskBytes === undefined ? bytes(diskBytes) : `${bytes(diskBytes)} + ${bytes(dataDiskBytes)} data`;

export const machineClassShape = (now: number): Shape<api.MachineClass> => ({
  noun: 'machine-class',
  name: (c) => c.name,

  columns: [
    { title: 'NAME', cell: (c) => c.name },
    { title: 'PROVIDER', cell: (c) => (c.quota ? '(platform)' : c.provider) },
    { title: 'CPUS', cell: (c) => (c.selector ? null : c.cpus) },
    { title: 'MEMORY', cell: (c) => (c.selector ? null : bytes(c.memoryBytes)) },
    { title: 'DISK', cell: (c) => (c.selector ? null : disksText(c)) },
    { title: 'AGE', cell: (c) => relativeAge(c.createdAt, now) },
    { title: 'SELECTOR', cell: (c) => labelsText(c.selector) },
    { title: 'QUOTA', cell: (c) => c.quota && `${c.quota.used} of ${c.quota.limit} used` },
  ],
});

export const providerStateText = ({ state }: Pick<api.Provider, 'state'>): string =>
  state === 'Waiting' ? 'Waiting for an agent' : state;

export const providerShape = (now: number): Shape<api.Provider> => ({
  noun: 'provider',
  name: (p) => p.name,

  columns: [
    { title: 'NAME', cell: (p) => p.name },
    { title: 'STATE', cell: providerStateText },
    { title: 'HEALTH', cell: (p) => p.health, wide: true },
    { title: 'LAST HEARTBEAT', cell: (p) => relativeAge(p.lastHeartbeatAt, now) },
    { title: 'AGE', cell: (p) => relativeAge(p.createdAt, now) },
  ],
});

function clusterCountsText(counts: NonNullable<api.Tenant['clusters']>): string {
  const problems = describeProblems(counts);
  return problems === '' ? String(counts.total) : `${counts.total} (${problems})`;
}

export const tenantShape = (now: number): ListShape<api.Tenant> => ({
  noun: 'tenant',
  name: (t) => t.name,
  none: 'No tenants.',
  columns: [
    { title: 'NAME', cell: (t) => t.name },
    { title: 'DISPLAY NAME', cell: (t) => t.displayName },
    { title: 'AGE', cell: (t) => relativeAge(t.createdAt, now) },
    { title: 'STATE', cell: (t) => t.state },
    { title: 'CLUSTERS', cell: ({ clusters }) => clusters && clusterCountsText(clusters) },
    { title: 'REASON', cell: (t) => t.suspension?.reason, wide: true },
    { title: 'EXPORT POLICY', cell: (t) => t.exportPolicy, wide: true },
    { title: 'LABELS', cell: (t) => labelsText(t.labels), wide: true },
  ],
});

export const tokenShape = (now: number): ListShape<api.Token> => ({
  noun: 'token',
  name: (t) => t.name,
  none: 'No tokens.',
  columns: [
    { title: 'NAME', cell: (t) => t.name },
    { title: 'ROLE', cell: roleText },
    { title: 'CLUSTERS', cell: (t) => clustersText(t) ?? 'all' },
    { title: 'STATE', cell: (t) => tokenState(t, now) },
    { title: 'EXPIRES', cell: (t) => t.expiresAt ?? 'never' },
    { title: 'LAST USED', cell: (t) => relativeAge(t.lastUsedAt, now) },
    { title: 'AGE', cell: (t) => relativeAge(t.createdAt, now) },
    { title: 'PERSON', cell: (t) => t.person },
    { title: 'CREATED BY', cell: (t) => t.createdBy, wide: true },
  ],
});

function endText(expiresAt: string | null, now: number): string {
  return expiresAt !== null && Date.parse(expiresAt) <= now ? 'expired' : (expiresAt ?? 'never');
}

function memberKind({ personal, unbound }: api.RoleBinding): string {
  if (!personal) {
    return 'group';
  }
  return unbound ? 'person (unbound)' : 'person';
}

export const roleBindingShape = (now: number): ListShape<api.RoleBinding> => ({
  noun: 'member',
  name: (b) => `${b.issuer}:${b.group}`,
  none: 'No members. Invite a colleague: quorate invitation create NAME --role ROLE',
  columns: [
    { title: 'MEMBER', cell: (b) => `${b.issuer}:${b.group}` },
    { title: 'KIND', cell: memberKind },
    { title: 'ADDRESS', cell: (b) => b.address ?? '' },
    { title: 'ROLE', cell: roleText },
    { title: 'CLUSTERS', cell: (b) => clustersText(b) ?? 'all' },
    { title: 'EXPIRES', cell: (b) => endText(b.expiresAt, now) },
    { title: 'BY', cell: (b) => b.createdBy },
    { title: 'AGE', cell: (b) => relativeAge(b.createdAt, now) },
  ],
});

const sessionState = (s: api.SupportSession, now: number): string =>
  s.endedAt !== null ? `ended by ${s.endedBy ?? ''}` : Date.parse(s.expiresAt) <= now ? 'expired' : 'open';

export const supportSessionShape = (now: number): ListShape<api.SupportSession> => ({
  noun: 'support-session',
  name: (s) => s.id,
  none: 'No support sessions.',
  columns: [
    { title: 'ID', cell: (s) => s.id },
    { title: 'OPERATOR', cell: (s) => s.staff },
    { title: 'STATE', cell: (s) => sessionState(s, now) },
    { title: 'READ ACCESS', cell: (s) => s.clusters.join(', ') },
    { title: 'WRITE ACCESS', cell: (s) => s.elevation?.clusters.join(', ') ?? '' },
    { title: 'EXPIRES', cell: (s) => s.expiresAt },
    { title: 'REASON', cell: (s) => s.reason },
  ],
});

export const supportConsentShape: Shape<api.SupportConsent> = {
  noun: 'support-consent',
  name: (c) => (c.given ? 'given' : 'withdrawn'),
  columns: [
    { title: 'GRANTED', cell: (c) => yesNo(c.given) },
    { title: 'UNTIL', cell: (c) => c.until ?? (c.given ? 'withdrawn' : '') },
    { title: 'BY', cell: (c) => c.by ?? '' },
  ],
};

export const providerAgentShape = (now: number): ListShape<api.ProviderAgent> => ({
  noun: 'agent',
  name: (a) => a.name,
  none: 'No agents. Create a join token: quorate provider token NAME',
  columns: [
    { title: 'NAME', cell: (a) => a.name },
    { title: 'STATE', cell: (a) => (a.revokedAt === null ? 'active' : 'revoked') },
    { title: 'JOIN TOKEN', cell: (a) => (a.joinTokenRevoked ? 'revoked' : '') },
    { title: 'VERSION', cell: (a) => a.softwareVersion },
    { title: 'LAST SEEN', cell: (a) => relativeAge(a.lastHeartbeatAt, now) },
    { title: 'AGE', cell: (a) => relativeAge(a.registeredAt, now) },
    { title: 'PROBLEM', cell: (a) => a.problem ?? '' },
  ],
});

export const auditShape = (now: number): ListShape<api.AuditRow> => ({
  noun: 'audit',
  name: (r) => String(r.seq),
  none: 'No rows.',
  columns: [
    { title: 'ROW', cell: (r) => r.seq },
    { title: 'AGE', cell: (r) => relativeAge(r.at, now) },
    { title: 'ACTOR', cell: (r) => r.actor },
    { title: 'ACTION', cell: (r) => r.action },
    { title: 'OBJECT', cell: (r) => r.object },
    { title: 'OUTCOME', cell: (r) => r.outcome },
    {
      title: 'NAME',
      wide: true,
      cell: (r) => Object.entries(r.names).find(([id]) => r.object.includes(id))?.[1],
    },
    {
      title: 'DETAILS',
      wide: true,
      cell: (r) =>
        describeDetail(r.detail, r.names)
          .map(({ label, text }) => `${label}: ${text}`)
          .join('; '),
    },
  ],
});

export const backupBucketShape: Shape<api.BackupBucket> = {
  noun: 'bucket',
  name: (b) => b.bucket,
  columns: [
    { title: 'BUCKET', cell: (b) => b.bucket },
    { title: 'ENDPOINT', cell: (b) => b.endpoint },
    { title: 'REGION', cell: (b) => b.region },
    { title: 'KEY', cell: (b) => b.accessKeyId },
    { title: 'SINCE', cell: (b) => b.since },
  ],
};

export const auditVerdictShape: Shape<api.AuditVerdict> = {
  noun: 'audit',
  name: (v) => (v.intact ? 'intact' : 'broken'),
  columns: [
    { title: 'INTACT', cell: (v) => yesNo(v.intact) },
    { title: 'ROWS', cell: (v) => v.rows },
  ],
};

function tokenState({ revokedAt, validFrom, expiresAt }: api.Token, now: number): string {
  if (revokedAt !== null) {
    return 'revoked';
  }
  if (validFrom !== null && Date.parse(validFrom) > now) {
    return `from ${validFrom}`;
  }
  return expiresAt !== null && Date.parse(expiresAt) <= now ? 'expired' : 'active';
}
