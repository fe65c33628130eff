/**
 * After a platform restore, a cluster's records may be out of date: a replaced machine looks lost, and its replacement
 * looks like a stray etcd member. Repairing either would harm a working cluster. So no steps run on any cluster until
 * an operator releases it, and a condition shows whether its machines match the records.
 */
import { compareVersions } from '../../versions/parse-version';
import { formatTime } from '../../shared/format-time';
import { isQuorate } from '../../quorum/etcd-membership';
import { counted } from '../../shared/counted';
import { firstFew } from '../../shared/first-few';
import type { ClusterPlan } from '../model/cluster-plan';
import { step, type ClusterStep } from '../model/cluster-step';
import { findStepRules, STEP_RULES } from '../model/step-rules';
import type { Explain } from '../model/plan';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { observeMembership } from '../observe/etcd/observe-membership';
import { talosVersionState } from '../observe/changes/observe-talos-versions';
import { isPlatformUpgradeOpen } from '../observe/changes/platform-work';
import { isDeferral, kubernetesHoldOf, talosHoldOf } from '../observe/changes/upgrade-hold';
import type { RefusalReason, Refusal } from '../model/refusal';
import { activeMachines } from '../observe/supply/member-machines';
import { isBeingRemoved } from '../observe/supply/read-departure';
import type { RecoveryView } from '../model/stored/holds';
import { isAttemptOver } from '../observe/changes/given-up';

export const RECOVERED = 'MatchesItsRecords';
const RECHECK_MS = 10_000;
const MAY_BE_CLAIMED = 'it was a standby, so a release deletes it, but a tenant may have claimed it since';
export const HOLDS: readonly RefusalReason[] = ['PlatformRestored', 'Paused', 'PlatformFrozen'];

/** Lists how a cluster's machines differ from the restored database. With no differences, it can be released. */
export function compareWithRecords(snapshot: ClusterSnapshot, { at, drift = [] }: RecoveryView): string[] {
  const machines = activeMachines(snapshot);
  const unseen = machines.filter(({ factsAt }) => factsAt === undefined || factsAt <= at);
  return [
    ...(snapshot.cluster.standby ? [MAY_BE_CLAIMED] : []),
    ...operationsInProgress(snapshot),
    ...unseen.map(({ hostname }) => `${hostname} has not been probed since the restore`),
    ...machines.filter((m) => !unseen.includes(m)).flatMap((m) => complaintsOf(snapshot, m)),
    ...(snapshot.cluster.bootstrappedAt === undefined ? [] : evaluateMembers(snapshot)),
    ...evaluateSets(snapshot),
    ...drift,
  ];
}

/** Lists operations that were in progress according to the records. */
function operationsInProgress({ cluster, requests, machines }: ClusterSnapshot): string[] {
  const there = new Set(machines.filter((m) => !m.gone).map((m) => m.requestId));
  return [
    ...(cluster.deleteRequestedAt === undefined
      ? []
      : ['its deletion was in progress, so all machines would be wiped']),
    ...(cluster.bootstrappedAt === undefined ? ['etcd was not bootstrapped yet'] : []),
    ...(cluster.restore === undefined
      ? []
      : ['an etcd restore was in progress, so the control plane may be wiped']),
    ...requests
      .filter(({ phase }) => phase !== 'Deprovisioned')
      .flatMap((request) => {
        const { id, name } = request;
        if (isBeingRemoved(request)) {
          return [`${name} was being removed`];
        }
        return there.has(id) ? [] : [`the provider has no machine ${name}, so it would be replaced`];
      }),
  ];
}

const mayLackRelease = (snapshot: ClusterSnapshot): boolean =>
  isAttemptOver(snapshot) || (isPlatformUpgradeOpen(snapshot) && isDeferral(talosHoldOf(snapshot)));

/** A machine whose upgrade by the platform is waiting matches its records with the older version. */
function complaintsOf(snapshot: ClusterSnapshot, machine: MachineView): string[] {
  const { spec, maintenance } = snapshot.cluster;
  const { hostname, facts } = machine;
  if (facts?.contact !== 'configured') {
    return [`${hostname} does not respond as a machine of this cluster (${facts?.contact ?? 'unreachable'})`];
  }
  const { kubernetesVersions = {}, talosVersion } = facts;
  const kubernetesWaits =
    maintenance?.platformVersions?.includes('kubernetesVersion') === true &&
    isDeferral(kubernetesHoldOf(snapshot));
  const recorded: Readonly<Record<string, string | undefined>> = kubernetesWaits
    ? machine.kubernetes.versions
    : {};
  const other = Object.entries(kubernetesVersions).find(
    ([component, version]) => compareVersions(version, recorded[component] ?? spec.kubernetesVersion) !== 0,
  );
  const talos = talosVersionState(machine, spec.talosVersion);
  return [
    ...(talos === 'ahead' || (talos === 'behind' && !mayLackRelease(snapshot))
      ? [`${hostname} runs Talos ${talosVersion}, but the template specifies ${spec.talosVersion}`]
      : []),
    ...(other === undefined
      ? []
      : [`${hostname} runs ${other[0]} ${other[1]}, but the template specifies ${spec.kubernetesVersion}`]),
  ];
}

function evaluateMembers(snapshot: ClusterSnapshot): string[] {
  const membership = observeMembership(snapshot);
  if (!membership.known) {
    const isAlone = controlPlaneSet(snapshot)?.replicas === 1;
    const rebuild = ', so the cluster may be rebuilt from an etcd backup and lose later writes';
    return [`the etcd members disagree or are unreachable${isAlone ? rebuild : ''}`];
  }
  const living = activeMachines(snapshot).filter(({ role }) => role === 'control-plane');
  const owners = new Set(membership.members.map(({ machineId }) => machineId));
  return [
    ...membership.members
      .filter(({ machineId }) => !living.some(({ id }) => id === machineId))
      .map(({ name, id }) => `etcd member ${name || id} has no known machine, so it would be removed`),
    ...living.filter(({ id }) => !owners.has(id)).map(({ hostname }) => `${hostname} is not an etcd member`),
  ];
}

/** Machines leave one at a time, so the next steps alone would not show how many are wiped in the end. */
function evaluateSets(snapshot: ClusterSnapshot): string[] {
  const machines = activeMachines(snapshot);
  const outdated = snapshot.requests.filter((r) => r.outdated && !isBeingRemoved(r));
  return [
    ...snapshot.sets.flatMap(({ id, name, replicas, retired }) => {
      const count = machines.filter(({ setId }) => setId === id).length;
      const wanted = retired ? 0 : replicas;
      return count > wanted
        ? [
            `${name} has ${counted(count, 'machine')}, but the template specifies ${wanted}, so ${count - wanted} would be wiped`,
          ]
        : [];
    }),
    ...outdated.map(
      ({ name }) => `${name} has another size or class than the template specifies, so it would be replaced`,
    ),
  ];
}

/**
 * Drops a recorded etcd restore instead of wiping a healthy etcd, because the restore may have run after the last record.
 * It also applies after the release, in case etcd was unreachable until then.
 */
export function dropEndedRestore(snapshot: ClusterSnapshot): ClusterStep | undefined {
  const { name, restore, bootstrapSentAt, bootstrappedAt } = snapshot.cluster;
  // Once the snapshot was sent to a machine, the restore wipes nothing more and can end as usual.
  const isPastWipe = restore?.begunAt !== undefined && (bootstrapSentAt ?? bootstrappedAt) !== undefined;
  if (restore?.mayHaveEnded !== true || isPastWipe) {
    return undefined;
  }
  const membership = observeMembership(snapshot);
  return membership.known &&
    isQuorate(membership.members) &&
    activeMachines(snapshot).some(({ facts }) => facts?.etcd !== undefined)
    ? step(
        'AbandonRestore',
        name,
        'etcd is healthy, and the restore may have run before the platform was restored. Check the data, and restore again if needed',
        {},
      )
    : undefined;
}

/** Describes the steps that are on hold, for the operator who releases the cluster. */
export const heldSteps = ({ refused }: Explain): string[] =>
  refused
    .filter(({ action, reason }) => HOLDS.includes(reason) && findStepRules(action)?.isRoutine !== true)
    .map(({ action, target }) => {
      const warning = findStepRules(action)?.wipeWarning;
      return warning ? `${action} ${target} (${warning})` : `${action} ${target}`;
    });

/** Lists the planned changes that no comparison covers. `full` manifests are compared, and applied again routinely. */
function pendingChanges({ manifests }: ClusterSnapshot, planned: readonly ClusterStep[]): string[] {
  const compared = manifests.filter(({ mode }) => mode === 'full').map(({ name }) => name);
  const types = planned
    .filter(
      ({ type, target }) =>
        !STEP_RULES[type].isRoutine && !(type === 'ApplyManifest' && compared.includes(target)),
    )
    .map(({ type }) => type);
  return types.length === 0 ? [] : [`steps are pending: ${firstFew([...new Set(types)])}`];
}

/** @param planned the steps from before a pause or freeze withheld them. */
export function withholdRecovered(
  plan: ClusterPlan,
  snapshot: ClusterSnapshot,
  recovery: RecoveryView,
  planned: readonly ClusterStep[],
): ClusterPlan {
  const found = compareWithRecords(snapshot, recovery);
  const differences = found.length > 0 ? found : pendingChanges(snapshot, planned);
  const agrees = differences.length === 0;
  const since = `the platform's records went back to their state at ${formatTime(recovery.backupAt)}`;
  const message = agrees
    ? 'the cluster matches the restored records; an operator must release it'
    : `the cluster does not match the restored records: ${differences.join('; ')}`;
  const reason = agrees ? 'AwaitsRelease' : 'Differs';
  const mayRun = ({ type }: { readonly type: string }): boolean =>
    (findStepRules(type)?.runsDuring ?? 'noHold') !== 'noHold';
  const { next, refused } = plan.explain;
  return {
    ...plan,
    steps: plan.steps.filter(mayRun),
    conditions: [...plan.conditions, { type: RECOVERED, status: agrees ? 'True' : 'False', reason, message }],
    explain: {
      ...plan.explain,
      summary: `reconciliation is on hold: ${since}, and ${message}`,
      next: next.filter(mayRun),
      refused: [
        ...refused,
        ...next
          .filter((one) => !mayRun(one))
          .map(({ type, target }): Refusal => ({ action: type, target, reason: 'PlatformRestored' })),
      ],
    },
    requeueAfterMs: Math.max(plan.requeueAfterMs ?? 0, RECHECK_MS),
  };
}
