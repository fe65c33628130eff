/**
 * After a platform restore, a cluster's records may be out of date: a replaced machine looks lost, and its replacement
 * looks like a stray etcd member. Repairing either would harm a working cluster. So no steps run on any cluster until
 * an operator releases it, and a condition shows whether its machines match the records.
 */
import { compareVersions } from '../../version/parse-version';
import { formatTime } from '../../shared/format-time';
import type { ClusterPlan } from '../model/cluster-plan';
import { activeMachines, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { observeMembership } from '../observe/observe-membership';
import { talosVersionState } from '../observe/observe-talos-versions';
import type { RecoveryView } from '../model/recovery-view';

export const RECOVERED = 'MatchesItsRecords';
const RECHECK_MS = 10_000;

/** Lists how a cluster's machines differ from the restored database. With no differences, it can be released. */
export function compareWithRecords(snapshot: ClusterSnapshot, { at }: RecoveryView): string[] {
  const machines = activeMachines(snapshot);
  const unseen = machines.filter(({ factsAt }) => factsAt === undefined || factsAt <= at);
  return [
    ...operationsInProgress(snapshot),
    ...unseen.map(({ hostname }) => `${hostname} has not been probed since the restore`),
    ...machines.filter((m) => !unseen.includes(m)).flatMap((m) => complaintsOf(snapshot, m)),
    ...(snapshot.cluster.bootstrappedAt === undefined ? [] : evaluateMembers(snapshot)),
  ];
}

/** Lists operations that were in progress when the platform backup was taken. */
function operationsInProgress({ cluster, requests, machines }: ClusterSnapshot): string[] {
  const there = new Set(machines.filter((m) => !m.gone).map((m) => m.requestId));
  return [
    ...(cluster.deleteRequestedAt === undefined ? [] : ['being deleted at backup time']),
    ...(cluster.bootstrappedAt === undefined ? ['etcd was not bootstrapped at backup time'] : []),
    ...(cluster.restore === undefined ? [] : ['being restored at backup time']),
    ...requests
      .filter(({ phase }) => phase !== 'Deprovisioned')
      .flatMap(({ id, name, deprovisionRequestedAt }) => {
        if (deprovisionRequestedAt !== undefined) {
          return [`${name} was being removed at backup time`];
        }
        return there.has(id) ? [] : [`the provider has no machine ${name}`];
      }),
  ];
}

function complaintsOf({ cluster: { spec } }: ClusterSnapshot, machine: MachineView): string[] {
  const { hostname, facts } = machine;
  if (facts?.contact !== 'configured') {
    return [`${hostname} does not respond as a machine of this cluster (${facts?.contact ?? 'unreachable'})`];
  }
  const { kubernetesVersions = {}, talosVersion } = facts;
  const newer = Object.entries(kubernetesVersions).find(
    ([, version]) => compareVersions(version, spec.kubernetesVersion) > 0,
  );
  return [
    ...(talosVersionState(machine, spec.talosVersion) === 'ahead'
      ? [`${hostname} runs Talos ${talosVersion}, but the template specifies ${spec.talosVersion}`]
      : []),
    ...(newer === undefined
      ? []
      : [`${hostname} runs ${newer[0]} ${newer[1]}, but the template specifies ${spec.kubernetesVersion}`]),
  ];
}

function evaluateMembers(snapshot: ClusterSnapshot): string[] {
  const membership = observeMembership(snapshot);
  if (!membership.known) {
    return ['the etcd members disagree or are unreachable'];
  }
  const living = activeMachines(snapshot).filter(({ role }) => role === 'control-plane');
  const owners = new Set(membership.members.map(({ machineId }) => machineId));
  return [
    ...membership.members
      .filter(({ machineId }) => !living.some(({ id }) => id === machineId))
      .map(({ name, id }) => `etcd member ${name || id} has no known machine`),
    ...living.filter(({ id }) => !owners.has(id)).map(({ hostname }) => `${hostname} is not an etcd member`),
  ];
}

export function withholdRecovered(
  plan: ClusterPlan,
  snapshot: ClusterSnapshot,
  recovery: RecoveryView,
): ClusterPlan {
  const differences = compareWithRecords(snapshot, recovery);
  const agrees = differences.length === 0;
  const since = `the platform was restored to the backup from ${formatTime(recovery.backupAt)}`;
  const message = agrees
    ? 'the machines match the restored records; an operator must release the cluster'
    : `the machines do not match the restored records: ${differences.join('; ')}`;
  const reason = agrees ? 'AwaitsRelease' : 'Differs';
  return {
    ...plan,
    steps: [],
    conditions: [...plan.conditions, { type: RECOVERED, status: agrees ? 'True' : 'False', reason, message }],
    explain: {
      ...plan.explain,
      summary: `reconciliation is on hold: ${since}, and ${message}`,
      next: [],
      refused: [
        ...plan.explain.refused,
        ...plan.explain.next.map(({ type, target }) => ({
          action: type,
          target,
          reason: 'PlatformRestored',
        })),
      ],
    },
    requeueAfterMs: Math.max(plan.requeueAfterMs ?? 0, RECHECK_MS),
  };
}
