/** The inputs that CA rotations add to a machine's config. */
import { usesKonnectivity } from '../../../domain/konnectivity/konnectivity';
import { CHAIN_FLAG, type ServingChain } from '../../../domain/konnectivity/serving-chain';
import { ROTATION_PHASES } from '../../../domain/machine-config/secrets/rotate-cas';
import type { RetiringSecret } from '../../../domain/machine-config/secrets/secrets-bundle';
import type { MachineRole } from '../../../domain/machines/evaluate-machine-health';
import { ISSUING } from '../../../domain/planner/observe/changes/observe-rotation';
import { spansProviders } from '../../../domain/planner/observe/changes/rotation-scope';
import { talosHas } from '../../../domain/versions/talos-capabilities';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { isBeingRemoved } from '../../../domain/planner/observe/supply/read-departure';

/** The chain needs konnectivity's pod. Its flag would replace one that a patch sets. */
export const mayServeChain = ({ cluster, patches }: Pick<ClusterRows, 'cluster' | 'patches'>): boolean =>
  usesKonnectivity(cluster) &&
  ![...patches, cluster.platformConfig?.operatorPatch].some((patch) => patch?.content.includes(CHAIN_FLAG));

export function servingChainOf(rows: ClusterRows, { history }: MachineRow): ServingChain | undefined {
  const { secretsRevision, credentials } = rows.cluster;
  return secretsRevision >= (credentials?.crossSignedFrom ?? Infinity) && mayServeChain(rows)
    ? { names: history.chainNames, isRotating: secretsRevision % ROTATION_PHASES !== 0 }
    : undefined;
}

/** Whether the cluster's secrets have both an old and a new one of these. */
export const hasBoth = ({ cluster }: ClusterRows, key: 'aggregatorCa' | 'signingKey'): boolean =>
  cluster.caRotation?.scope?.[key] === true && cluster.secretsRevision % ROTATION_PHASES !== 0;

/**
 * A machine in maintenance mode checks its first config with the Talos that it booted, which may be older than the one
 * that it installs. It starts with only the keys that sign, and the rotation waits for its next config.
 */
export function acceptsBothKeys(rows: ClusterRows, { facts }: MachineRow, talosVersion: string): boolean {
  const booted = facts?.contact === 'maintenance' ? facts.talosVersion : undefined;
  return (
    hasBoth(rows, 'aggregatorCa') &&
    [talosVersion, booted ?? talosVersion].every((version) => talosHas('acceptsSeveralKeys', version))
  );
}

/** Lists the replaced secrets that the machine's config must keep for now, so that every machine finds a trustd. */
export function retiringSecretsOf(
  rows: ClusterRows,
  role: MachineRole,
  machine: MachineRow,
): RetiringSecret[] {
  const { scope, turnsLeft, workersSwitched = false } = rows.cluster.caRotation ?? {};
  if (scope === undefined || turnsLeft !== ISSUING) {
    return [];
  }
  // A new worker must be able to start with what the control plane has.
  const startsWithOld = !workersSwitched && isStarting(machine);
  const [keepsToken, keepsIdentity] =
    role === 'worker'
      ? [startsWithOld, startsWithOld]
      : [
          !workersSwitched && oldestMember(rows, machine)?.id === machine.id,
          !workersSwitched || needsOldIdentity(rows, machine),
        ];
  return [
    ...(scope.trustdToken && keepsToken ? (['trustdToken'] as const) : []),
    ...(scope.discoveryIdentity && keepsIdentity ? (['cluster'] as const) : []),
  ];
}

/** It has not been healthy since it was created or wiped. */
const isStarting = ({ history }: MachineRow): boolean =>
  history.healthyAt === undefined || history.milestones !== undefined;

const membersBeside = ({ machines }: ClusterRows, { setId }: MachineRow): MachineRow[] =>
  machines.filter((machine) => machine.setId === setId && !machine.gone);

/** trustd accepts one token. Workers try every member, so with several of them each token has a server. */
function oldestMember(rows: ClusterRows, machine: MachineRow): MachineRow | undefined {
  const isLeaving = ({ requestId }: MachineRow): boolean =>
    rows.requests.some((request) => request.id === requestId && isBeingRemoved(request));
  return membersBeside(rows, machine)
    .filter((member) => !isLeaving(member))
    .sort((a, b) => a.firstSeenAt.getTime() - b.firstSeenAt.getTime() || (a.id < b.id ? -1 : 1))[0];
}

/** A machine can join etcd only through a member that it discovers. Members at two providers may need KubeSpan. */
function needsOldIdentity(rows: ClusterRows, machine: MachineRow): boolean {
  if (isStarting(machine)) {
    return membersBeside(rows, machine).some(
      ({ id, facts }) => id !== machine.id && facts?.etcd !== undefined && facts.hasRetiringIdentity === true,
    );
  }
  return machine.facts?.hasRetiringIdentity === true && spansProviders(rows);
}
